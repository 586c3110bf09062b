name: Raft Lab
description: Tests a Raft implementation under partitions and crashes, and reports the verdict in the job summary
branding: { icon: anchor, color: blue }

inputs:
  run:
    description: The arguments of raft-lab, as in a shell, such as "verify --cmd ./my-node"
    required: true
  working-directory:
    description: The folder in which the lab runs
    default: .
  sudo:
    description: With "true", the lab runs as root, and can use loop devices for power cuts
    default: 'false'
  artifact:
    description: The name of the uploaded reports; it must be unique in the workflow run. Empty uploads nothing
    default: raft-lab

outputs:
  exit-code:
    description: The exit code of raft-lab (docs/reference/results.md)
    value: ${{ steps.run.outputs.exit-code }}
  reports:
    description: The folder with the reports
    value: ${{ steps.run.outputs.reports }}

runs:
  using: composite
  steps:
    - id: locate
      shell: bash
      run: '"$GITHUB_ACTION_PATH/tools/action.sh" locate'
    - id: restore
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ steps.locate.outputs.packages }}
        key: ${{ steps.locate.outputs.cache-key }}
    - shell: bash
      run: '"$GITHUB_ACTION_PATH/tools/action.sh" install'
    # Saved before the lab runs, because actions/cache would save nothing after a failed job.
    - if: steps.restore.outputs.cache-hit != 'true'
      uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ steps.locate.outputs.packages }}
        key: ${{ steps.locate.outputs.cache-key }}
    - id: run
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        INPUT_RUN: ${{ inputs.run }}
        INPUT_SUDO: ${{ inputs.sudo }}
      run: exec "$GITHUB_ACTION_PATH/tools/action.sh" run
    - if: always() && inputs.artifact != '' && steps.run.outputs.reports != ''
      uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
      # A full storage quota must not change the verdict.
      continue-on-error: true
      with:
        name: ${{ inputs.artifact }}
        path: ${{ steps.run.outputs.reports }}
