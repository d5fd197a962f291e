images:
  fragile: {crashes: {probability: 0.25, after: 20s, code: 139}}
