on: [push, pull_request]
jobs:
  piccolo:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: sudo apt-get update && sudo apt-get install -y redis-server # what piccolo.toml runs
      - uses: YOUR-ORGANISATION/piccolo@v0.8.0
        with:
          seeds: 1..20
