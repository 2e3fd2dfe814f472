# A GitHub action: `- uses: OWNER/raftsim@TAG` tests the scenarios of the repository that uses it.
name: raftsim
description: Test how a cluster elects its leaders
inputs:
  scenarios:
    description: Files and folders, apart by spaces
    default: scenarios/
  junit:
    description: Where the results go as JUnit XML
    default: junit/raftsim.xml
  settings:
    description: >-
      A file that the system is deployed with. The step then fails if it makes the elections of the one scenario in
      `scenarios` worse than `settings-before` does
  settings-before:
    description: The same file before the change, such as that of the pull request's base
  tolerance:
    description: With `settings`, the share by which times may grow, such as 5%
runs:
  using: composite
  steps:
    - run: sudo "$GITHUB_ACTION_PATH/scripts/setup"
      shell: bash
    - run: |
        # shellcheck disable=SC2086 # files and folders are words
        "$GITHUB_ACTION_PATH/scripts/ci/raftsim-check" ${TOLERANCE:+--tolerance "$TOLERANCE"} $SCENARIOS
      shell: bash
      env:
        SCENARIOS: ${{ inputs.scenarios }}
        JUNIT: ${{ inputs.junit }}
        RAFTSIM_SETTINGS: ${{ inputs.settings }}
        RAFTSIM_SETTINGS_BEFORE: ${{ inputs.settings-before }}
        TOLERANCE: ${{ inputs.tolerance }}
