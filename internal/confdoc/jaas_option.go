package confdoc

// JAASOptionPrefix starts the key of a property that holds one option of a JAAS login module. Package conf uses such
// properties to pass the Kubernetes Secrets of a KafkaMirrorMaker2 resource to package security. The content of a
// Secret, such as a certificate, may be impossible to write inside sasl.jaas.config.
const JAASOptionPrefix = "sasl.jaas.option."
