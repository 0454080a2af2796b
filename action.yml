name: Piccolo
description: Finds bugs in the programs of a piccolo.toml, and keeps each failure as a bundle that replays anywhere
inputs:
  file:
    description: The piccolo.toml to test; empty to only install Piccolo
    default: piccolo.toml
  seeds:
    description: The range of seeds; each commit adds its own offset
    default: 1..100
  options:
    description: More options of `piccolo run`, quoted as in a shell
    default: ""
  artifact:
    description: The name of the artifact with the failures; each job of a workflow needs its own
    default: piccolo
  tarball:
    description: The file or address of Piccolo's tarball; by default, the release of this action's repository
    default: ""
  sha256:
    description: The checksum that the tarball must have
    default: ""
runs:
  using: composite
  steps:
    - shell: bash
      run: '"$GITHUB_ACTION_PATH/deploy/github/install"'
      env:
        TARBALL: ${{ inputs.tarball }}
        SHA256: ${{ inputs.sha256 }}
        ACTION_REPOSITORY: ${{ github.action_repository }}
    - if: inputs.file != ''
      shell: bash
      run: '"$GITHUB_ACTION_PATH/deploy/github/campaign"'
      env:
        FILE: ${{ inputs.file }}
        SEEDS: ${{ inputs.seeds }}
        OPTIONS: ${{ inputs.options }}
        ARTIFACT: ${{ inputs.artifact }}
    - if: failure() && inputs.file != ''
      uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.artifact }}
        path: ${{ runner.temp }}/piccolo-artifacts/${{ inputs.artifact }}
        if-no-files-found: ignore
