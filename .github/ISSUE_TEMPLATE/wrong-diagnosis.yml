name: Wrong or missing diagnosis
description: mm2doctor reported something incorrect, or did not find the cause.
labels: [diagnosis]
body:
  - type: textarea
    id: bundle
    attributes:
      label: Snapshot
      description: >-
        Run `mm2doctor capture snapshot.tar.gz CONFIG... --anonymize` with the files and flags that you passed to diagnose, and
        attach the file here. It contains no passwords and no records, and names are replaced by hashes. Attachments are public;
        `tar -xzOf snapshot.tar.gz` shows the full contents.
    validations:
      required: true
  - type: textarea
    id: truth
    attributes:
      label: Expected result
      description: What did you expect the report to show? If you have found the cause, what was it?
    validations:
      required: true
  - type: input
    id: mirrormaker
    attributes:
      label: MirrorMaker 2 version and deployment mode
      placeholder: 3.9.1, Strimzi
  - type: textarea
    id: lines
    attributes:
      label: Lines that could not be parsed
      description: A snapshot stores only line numbers and counts, not the lines. Paste a few here, without secrets.
      render: text
