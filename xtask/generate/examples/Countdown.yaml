lesson:
  begins: 20s
  countdown: {to: begins+1m, text: A worker fails}
steps:
- {at: begins+1m, crash: worker1}
