expect:
- {always: {from: 10s, to: 1m}, node: worker1, state: ready}
