images:
  talker:
    output:
    - {line: listening on port 80}
    - {line: tick, after: 10s, every: 5s}
