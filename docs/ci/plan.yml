# Shows on a pull request what a changed stack file would do to the cluster, and fails for new findings.
#
# Set the repository variables SWARMLAB_GIT and SWARMLAB_REV to the address of the swarmlab repository
# and one of its commits. Commit cluster.yaml, which `swarmlab import` writes, and accepted.yml.
name: Plan
on:
  pull_request:
    paths: [shop.yml, cluster.yaml, accepted.yml]
  # Pull requests share only the caches of the default branch and of their base.
  push:
    branches: [main]
    paths: [shop.yml, cluster.yaml, accepted.yml]
permissions:
  contents: read
env:
  SWARMLAB_GIT: ${{ vars.SWARMLAB_GIT }}
  SWARMLAB_REV: ${{ vars.SWARMLAB_REV }}
jobs:
  plan:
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
      - name: Plan
        run: >-
          ~/.swarmlab/bin/swarmlab plan shop.yml --against cluster.yaml --accepted accepted.yml --fail-on high
          --format github --report plan.md --save rehearsal.yaml
      - name: Check
        run: ~/.swarmlab/bin/swarmlab check rehearsal.yaml --moments 1 --accepted accepted.yml --format github
      - name: Summary
        if: always() && hashFiles('plan.md') != ''
        run: cat plan.md >> "$GITHUB_STEP_SUMMARY"
