- rule: term-remembered
  reason: The term is not persisted. Only the writes that are lost as a result count.
  flaky: true
