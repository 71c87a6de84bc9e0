name: Bug
description: Something fails, or differs from the docs or from Java Aeron.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Report vulnerabilities privately, as SECURITY.md describes. Do not paste key files or tokens.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the whole error with its code. The output of `error-stat` and `aeron-stat --explain` helps too.
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can we reproduce it?
      description: A short program with its settings, or the seed of a simulation.
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Of these packages, Node, the operating system, and any Java or C Aeron that takes part.
    validations:
      required: true
