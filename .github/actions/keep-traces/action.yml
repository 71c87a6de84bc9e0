name: keep traces
description: Uploads the output of each step, the traces of failed seeds, and the files of a failed chaos run.
inputs:
  name:
    description: The name of the artifact, which must be unique within a run.
    required: true
runs:
  using: composite
  steps:
    # The files belong to root, and the disks of a chaos run are sparse.
    - run: sudo tar --create --gzip --sparse --ignore-failed-read --file "$RUNNER_TEMP/traces.tgz" .build/runs .build/*/failures /tmp/aeron-chaos-* /tmp/aeron-kubernetes-*
      shell: bash
    - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: ${{ inputs.name }}
        path: ${{ runner.temp }}/traces.tgz
