package confdoc

// JAASOptionPrefix marks a property that holds one option of the login module. Package conf passes the Secrets of a KafkaMirrorMaker2
// resource to package security in this way, because their content, such as a certificate, need not fit into JAAS text.
const JAASOptionPrefix = "sasl.jaas.option."
