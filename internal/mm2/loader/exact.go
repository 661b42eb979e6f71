package loader

import (
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// Kind is a type of configuration file that LoadExact can read.
type Kind int

const (
	DedicatedFile Kind = iota // an mm2.properties; also any unrecognized file, for which LoadExact returns an error
	WorkerFile                // the properties of a Connect worker
	StrimziFile               // KafkaMirrorMaker2 resources, as YAML or JSON
	ConnectorFile             // any other JSON
	TerraformFile
)

func KindOf(b []byte) Kind {
	switch format := confdoc.DetectFormat(b); {
	case IsScript("", b):
		return DedicatedFile
	case IsTerraformConfig(b):
		return TerraformFile
	case IsConnectWorkerConfig(b):
		return WorkerFile
	case format == confdoc.FormatYAML, format != confdoc.FormatJSON && confdoc.HasSecret(b):
		return StrimziFile
	case format != confdoc.FormatJSON:
		return DedicatedFile
	}
	if docs, err := confdoc.ParseJSONOrYAML("", b); err == nil && conf.ContainsMirrorMaker2Resource(docs) {
		return StrimziFile
	}
	return ConnectorFile
}

// Configuration is what LoadExact found in one file.
type Configuration struct {
	Dedicated  *conf.Deployment
	Strimzi    []*conf.Deployment
	Connectors []conf.Connector
	Documents  []confdoc.Doc // the parsed ConnectorFile, which may be a response of Connect's REST API
	Worker     *Worker
}

// LoadExact reads one file by the rules of release v. Unlike Load, it renders no templates and tolerates no syntax
// errors, since what it returns decides which clusters are contacted and which ACLs are granted.
func LoadExact(f File, v mm2.Version) (c Configuration, err error) {
	if f.isUnreadableUTF16() {
		return c, &conf.Error{
			File:    f.Name,
			Summary: "the file is encoded as UTF-16",
			Reason:  "Java expects a different encoding and finds no settings in it",
			Fix:     "save it as UTF-8 without a byte order mark",
		}
	}
	if e := f.extract(); e != nil {
		f.Encoding = textfile.Unmarked // a mark in front of the script is not in the file that it writes
		if f.Bytes, err = onlyPropertiesOf(f.Name, e); err != nil {
			return c, err
		}
	}
	switch KindOf(f.Bytes) {
	case TerraformFile:
		return loadExactTerraform(f, v)
	case WorkerFile:
		worker := parseWorker(f.asProperties())
		c.Worker = &worker
	case StrimziFile:
		c.Strimzi, err = conf.ParseStrimzi(f.Name, f.Bytes, v)
	case ConnectorFile:
		c.Documents, err = confdoc.ParseJSONOrYAML(f.Name, f.Bytes)
		c.Connectors = conf.FindConnectors(c.Documents)
	case DedicatedFile:
		if c.Dedicated, err = conf.ParseMM2Properties(f.Name, f.asProperties().Bytes, v); c.Dedicated != nil {
			err = nil // the deployment lists its problems, and can be diagnosed in spite of them
		}
	}
	return c, err
}

// onlyPropertiesOf returns the mm2.properties that a script writes, on the lines of the script.
func onlyPropertiesOf(name string, e *Extract) ([]byte, error) {
	if len(e.documents) == 1 && e.documents[0].kind == propertiesDocument {
		return e.documents[0].textFrom(1), nil
	}
	return nil, &conf.Error{
		File:    name,
		Summary: "a shell script, not a configuration",
		Reason:  "it does not write exactly one mm2.properties",
		Fix:     "pass the configuration as it is deployed",
	}
}

func loadExactTerraform(f File, v mm2.Version) (Configuration, error) {
	if _, err := confdoc.ParseTerraform(f.Name, f.Bytes); err != nil {
		return Configuration{}, err
	}
	found := Load([]File{f}, v)
	c := Configuration{Connectors: connectorsAmong(found.Items)}
	for _, item := range found.Items {
		if resource, ok := item.(Strimzi); ok {
			c.Strimzi = append(c.Strimzi, resource.Deployment)
		}
	}
	if len(c.Connectors)+len(c.Strimzi) == 0 {
		return c, &conf.Error{
			File:    f.Name,
			Summary: "no MirrorMaker 2 connector or KafkaMirrorMaker2 resource",
			Reason:  "the Terraform file does not spell one out",
			Fix:     "pass the connector's JSON, the resource or the mm2.properties as it is deployed",
		}
	}
	return c, nil
}
