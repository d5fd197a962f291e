# Findings that do not fail swarmlab, as long as they get no worse than their severity.
- id: "check/served/shop_db"
  severity: high
  reason: "Only worker1 has the data. If it is lost, we restore from the backup."
- id: "check/alone/shop_db"
  severity: high
  reason: "The overlap is short, and we check the data after every outage."
