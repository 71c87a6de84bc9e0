name: Proposal
description: Something is missing, or hard to use or to understand.
labels: [enhancement]
body:
  - type: textarea
    id: task
    attributes:
      label: What are you trying to do, and what is in the way?
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: What would help?
      description: If Java Aeron has it, name the class or the setting.
