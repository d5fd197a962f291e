images:
  web:1: {health: {passes_after: 5s, takes: 100ms}}
  web:2: {health: {fails_after: 1m}}
  web:3: {health: {never_passes: true}}
