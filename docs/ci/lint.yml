# Fails a pull request for mistakes in the stack files, and marks their lines.
#
# Set the repository variables SWARMLAB_GIT and SWARMLAB_REV to the address of the swarmlab repository
# and one of its commits.
name: Lint
on:
  pull_request:
  # Pull requests share only the caches of the default branch and of their base.
  push:
    branches: [main]
permissions:
  contents: read
env:
  SWARMLAB_GIT: ${{ vars.SWARMLAB_GIT }}
  SWARMLAB_REV: ${{ vars.SWARMLAB_REV }}
jobs:
  lint:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: actions/cache/restore@v5
        id: cache
        with:
          path: ~/.swarmlab
          key: swarmlab-${{ env.SWARMLAB_REV }}
      - if: steps.cache.outputs.cache-hit != 'true'
        run: cargo install --locked --root ~/.swarmlab --git "$SWARMLAB_GIT" --rev "$SWARMLAB_REV" swarmlab
      # Saved at once, because actions/cache saves nothing in a job that fails.
      - if: steps.cache.outputs.cache-hit != 'true'
        uses: actions/cache/save@v5
        with:
          path: ~/.swarmlab
          key: swarmlab-${{ env.SWARMLAB_REV }}
      - name: Lint
        run: ~/.swarmlab/bin/swarmlab lint --format github
