version: 1
title: A hostile class
buildSeconds: 30
parts:
  - name: contract
    description: The node implements the HTTP API of the contract.
    items:
      - {
          name: api,
          points: 5,
          description: Responds to every request as the contract specifies.,
          contract: rest,
        }
  - name: serves
    description: A cluster of three nodes serves clients.
    items:
      - {
          name: quietly,
          points: 5,
          description: Serves clients without faults.,
          plan: quiet.yaml,
          seeds: [1],
        }
