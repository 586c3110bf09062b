version: 1
title: A hostile class
buildSeconds: 30
caps: { data: 0, progress: 0, harmless: 0 }
parts:
  - name: contract
    points: 5
    description: The node implements the HTTP API of the contract.
    items:
      - name: api
        description: Responds to every request as the contract specifies.
        contract: rest
  - name: serves
    points: 5
    description: A cluster of three nodes serves clients.
    items:
      - name: quietly
        description: Serves clients without faults.
        plan: quiet.yaml
        seeds: [1]
