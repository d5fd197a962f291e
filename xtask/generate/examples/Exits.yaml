images:
  migration: {exits: {after: 12s, code: 0}}
