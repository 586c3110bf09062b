openapi: 3.1.0
info:
  title: Raft Lab node
  version: '1'
  summary: The HTTP API that a node serves to clients and to the lab
  description: >-
    The machine-readable part of the node contract. The prose in contract.md explains the requests, how a node starts, and the
    guarantee of each response: a 4xx or 503 with a listed type means that the request did not take effect and never will.
  license:
    name: MIT
    identifier: MIT
servers:
  - url: http://{host}:{port}
    description: RAFT_LISTEN_CLIENT of one node
    variables:
      host: { default: 127.0.0.1 }
      port: { default: '8080' }
security: []
tags:
  - name: registers
    description: The registers that clients read and write
  - name: cluster
    description: Configuration and leadership
  - name: status
    description: The state that the node reports about itself

paths:
  /registers/{key}:
    parameters:
      - $ref: '#/components/parameters/Key'
    get:
      operationId: readRegister
      tags: [registers]
      summary: Read a register, linearizably
      responses:
        '200':
          description: The value, or null if the key was never written
          content:
            application/json:
              schema: { $ref: '#/components/schemas/ReadAnswer' }
              examples:
                written: { value: { value: one } }
                neverWritten: { value: { value: null } }
        '400': { $ref: '#/components/responses/BadRequest' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/Maybe' }
    put:
      operationId: writeRegister
      tags: [registers]
      summary: Write a register
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/WriteBody' }
            examples:
              plain: { value: { value: one } }
              empty: { value: { value: '' } }
      responses:
        '200':
          description: The write is committed and applied
          content:
            application/json:
              schema: { $ref: '#/components/schemas/WriteAnswer' }
              examples:
                written: { value: {} }
        '400': { $ref: '#/components/responses/BadRequest' }
        '413': { $ref: '#/components/responses/TooLarge' }
        '415': { $ref: '#/components/responses/UnsupportedMediaType' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/Maybe' }

  /registers/{key}/cas:
    parameters:
      - $ref: '#/components/parameters/Key'
    post:
      operationId: compareAndSetRegister
      tags: [registers]
      summary: Write `to` if the register contains `from`
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/CasBody' }
            examples:
              swap: { value: { from: one, to: two } }
              create: { value: { from: null, to: one } }
      responses:
        '200':
          description: The comparison was executed; `swapped` reports whether it matched
          content:
            application/json:
              schema: { $ref: '#/components/schemas/CasAnswer' }
              examples:
                swapped: { value: { swapped: true } }
                different: { value: { swapped: false, value: two } }
                neverWritten: { value: { swapped: false, value: null } }
        '400': { $ref: '#/components/responses/BadRequest' }
        '413': { $ref: '#/components/responses/TooLarge' }
        '415': { $ref: '#/components/responses/UnsupportedMediaType' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/Maybe' }

  /status:
    get:
      operationId: readStatus
      tags: [status]
      summary: Get this node's status, from local state
      responses:
        '200':
          description: The status, with all fields read atomically
          content:
            application/json:
              schema: { $ref: '#/components/schemas/Status' }
              examples:
                justStarted:
                  value: { id: n1, role: follower, term: 0, leader: null, features: [] }
                leader:
                  value:
                    id: n2
                    role: leader
                    term: 3
                    leader: n2
                    features: [idempotency, membership, joint, snapshot, transfer, trace]
                    commitIndex: 412
                    appliedIndex: 412
                    lastLogIndex: 413
                    snapshotIndex: 400
                    appliedHash: 9c1185a5c5e9fc54
                    voters: [n1, n2, n3]
                    learners: [n4]
                    configIndex: 377
                    snapshotsInstalled: 1
                    electionsStarted: 2

  /membership:
    get:
      operationId: readMembership
      tags: [cluster]
      summary: Get this node's active configuration, from local state (feature `membership`)
      responses:
        '200': { $ref: '#/components/responses/Membership' }
        '501': { $ref: '#/components/responses/Unsupported' }
    put:
      operationId: changeMembership
      tags: [cluster]
      summary: Change the configuration; responds once the change is committed (feature `membership`)
      security:
        - clusterToken: []
      parameters:
        - name: If-Match
          in: header
          required: true
          description: The ETag of the configuration to be replaced; the response is 428 if the header is missing
          schema: { $ref: '#/components/schemas/EntityTag' }
          example: '"12"'
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/MembershipBody' }
            examples:
              addVoter: { value: { voters: [n1, n2, n3, n4], learners: [] } }
      responses:
        '200': { $ref: '#/components/responses/Membership' }
        '400': { $ref: '#/components/responses/BadRequest' }
        '401': { $ref: '#/components/responses/Unauthorized' }
        '409': { $ref: '#/components/responses/ChangeInProgress' }
        '412': { $ref: '#/components/responses/StaleConfiguration' }
        '415': { $ref: '#/components/responses/UnsupportedMediaType' }
        '428': { $ref: '#/components/responses/PreconditionRequired' }
        '501': { $ref: '#/components/responses/Unsupported' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/Maybe' }

  /snapshot:
    post:
      operationId: takeSnapshot
      tags: [cluster]
      summary: Compact this node's log now (feature `snapshot`)
      security:
        - clusterToken: []
      responses:
        '202': { description: Accepted }
        '401': { $ref: '#/components/responses/Unauthorized' }
        '409': { $ref: '#/components/responses/ChangeInProgress' }
        '501': { $ref: '#/components/responses/Unsupported' }
        '503': { $ref: '#/components/responses/Unavailable' }

  /leader:
    post:
      operationId: transferLeadership
      tags: [cluster]
      summary: Transfer leadership; responds once the target is the leader (feature `transfer`)
      security:
        - clusterToken: []
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/TransferBody' }
            examples:
              transfer: { value: { to: n2 } }
      responses:
        '200': { description: The target is the leader }
        '400': { $ref: '#/components/responses/BadRequest' }
        '401': { $ref: '#/components/responses/Unauthorized' }
        '415': { $ref: '#/components/responses/UnsupportedMediaType' }
        '501': { $ref: '#/components/responses/Unsupported' }
        '503': { $ref: '#/components/responses/Unavailable' }
        '504': { $ref: '#/components/responses/Maybe' }

components:
  securitySchemes:
    clusterToken:
      type: http
      scheme: bearer
      description: RAFT_CLUSTER_TOKEN

  parameters:
    Key:
      name: key
      in: path
      required: true
      schema: { $ref: '#/components/schemas/Key' }
      example: x
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      required: false
      description: The client name and request number (feature `idempotency`)
      schema:
        type: string
        pattern: '^[A-Za-z0-9._-]{1,64}/(0|[1-9][0-9]{0,15})$'
      example: c7/42

  schemas:
    NodeName:
      type: string
      pattern: '^[A-Za-z0-9._-]{1,64}$'
    Key:
      description: 1 to 256 characters, not `.` and not `..`
      type: string
      pattern: '^(?!\.{1,2}$)[A-Za-z0-9._-]{1,256}$'
    Value:
      description: At most 65,536 bytes of UTF-8 (JSON Schema cannot count bytes, so the schema limits characters instead)
      type: string
      maxLength: 65536
    Index:
      type: integer
      minimum: 0
    EntityTag:
      description: The configuration's log index in quotes
      type: string
      pattern: '^"(0|[1-9][0-9]*)"$'

    ReadAnswer:
      type: object
      required: [value]
      properties:
        value:
          oneOf:
            - $ref: '#/components/schemas/Value'
            - type: 'null'
    WriteBody:
      type: object
      required: [value]
      additionalProperties: false
      properties:
        value: { $ref: '#/components/schemas/Value' }
    WriteAnswer:
      type: object
    CasBody:
      type: object
      required: [from, to]
      additionalProperties: false
      properties:
        from:
          oneOf:
            - $ref: '#/components/schemas/Value'
            - type: 'null'
        to: { $ref: '#/components/schemas/Value' }
    CasAnswer:
      oneOf:
        - type: object
          required: [swapped]
          properties:
            swapped: { const: true }
        - type: object
          required: [swapped, value]
          properties:
            swapped: { const: false }
            value:
              oneOf:
                - $ref: '#/components/schemas/Value'
                - type: 'null'

    Membership:
      type: object
      required: [index, voters, learners, joint]
      properties:
        index: { $ref: '#/components/schemas/Index' }
        voters: { type: array, uniqueItems: true, items: { $ref: '#/components/schemas/NodeName' } }
        learners: { type: array, uniqueItems: true, items: { $ref: '#/components/schemas/NodeName' } }
        joint:
          oneOf:
            - type: 'null'
            - type: object
              required: [outgoing]
              properties:
                outgoing: { type: array, uniqueItems: true, items: { $ref: '#/components/schemas/NodeName' } }
    MembershipBody:
      type: object
      required: [voters, learners]
      additionalProperties: false
      properties:
        voters:
          { type: array, minItems: 1, uniqueItems: true, items: { $ref: '#/components/schemas/NodeName' } }
        learners: { type: array, uniqueItems: true, items: { $ref: '#/components/schemas/NodeName' } }
    TransferBody:
      type: object
      required: [to]
      additionalProperties: false
      properties:
        to: { $ref: '#/components/schemas/NodeName' }

    Status:
      type: object
      required: [id, role, term, leader, features]
      properties:
        id: { $ref: '#/components/schemas/NodeName' }
        role: { enum: [leader, follower, candidate, learner, idle] }
        term: { $ref: '#/components/schemas/Index' }
        persistedTerm: { $ref: '#/components/schemas/Index' }
        leader:
          oneOf:
            - $ref: '#/components/schemas/NodeName'
            - type: 'null'
        features:
          type: array
          uniqueItems: true
          items: { enum: [idempotency, membership, joint, snapshot, transfer, trace, rpc] }
        commitIndex: { $ref: '#/components/schemas/Index' }
        appliedIndex: { $ref: '#/components/schemas/Index' }
        lastLogIndex: { $ref: '#/components/schemas/Index' }
        snapshotIndex: { $ref: '#/components/schemas/Index' }
        appliedHash: { type: string }
        voters: { type: array, uniqueItems: true, items: { $ref: '#/components/schemas/NodeName' } }
        learners: { type: array, uniqueItems: true, items: { $ref: '#/components/schemas/NodeName' } }
        configIndex: { $ref: '#/components/schemas/Index' }
        snapshotsInstalled: { $ref: '#/components/schemas/Index' }
        electionsStarted: { $ref: '#/components/schemas/Index' }

    ProblemType:
      enum:
        - bad-request
        - unauthorized
        - not-found
        - method-not-allowed
        - change-in-progress
        - stale-configuration
        - too-large
        - unsupported-media-type
        - precondition-required
        - unsupported
        - not-leader
        - no-leader
        - out-of-space
        - maybe
    Problem:
      description: An RFC 9457 problem document with a type that the contract lists
      type: object
      required: [type]
      properties:
        type: { $ref: '#/components/schemas/ProblemType' }
        title: { type: string }
        status: { type: integer }
        detail: { type: string }
        instance: { type: string }
    NotLeader:
      allOf:
        - $ref: '#/components/schemas/Problem'
        - type: object
          required: [leader]
          properties:
            type: { const: not-leader }
            leader:
              oneOf:
                - $ref: '#/components/schemas/NodeName'
                - type: 'null'
    NotServing:
      allOf:
        - $ref: '#/components/schemas/Problem'
        - type: object
          properties:
            type: { enum: [no-leader, out-of-space] }

  responses:
    Membership:
      description: The active configuration
      headers:
        ETag:
          required: true
          schema: { $ref: '#/components/schemas/EntityTag' }
          example: '"12"'
      content:
        application/json:
          schema: { $ref: '#/components/schemas/Membership' }
          examples:
            simple: { value: { index: 12, voters: [n1, n2, n3], learners: [], joint: null } }
            joint:
              value:
                index: 31
                voters: [n1, n2, n4, n5]
                learners: []
                joint: { outgoing: [n1, n2, n3] }
    BadRequest:
      description: >-
        The body is not JSON; a field is missing, unknown or of the wrong type; or the key is invalid. If the path contains an escape that cannot be decoded, such as
        %zz, the response may have any body, or none.
      content:
        application/problem+json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Problem'
              - properties: { type: { const: bad-request } }
          examples:
            field: { value: { type: bad-request, title: value must be a string, status: 400 } }
    Unauthorized:
      description: The cluster token is missing or wrong
      content:
        application/problem+json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Problem'
              - properties: { type: { const: unauthorized } }
          examples:
            token: { value: { type: unauthorized, status: 401 } }
    NotFound:
      description: No such route
      content:
        application/problem+json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Problem'
              - properties: { type: { const: not-found } }
          examples:
            route: { value: { type: not-found, status: 404 } }
    MethodNotAllowed:
      description: The route exists but does not support the method
      content:
        application/problem+json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Problem'
              - properties: { type: { const: method-not-allowed } }
          examples:
            method: { value: { type: method-not-allowed, status: 405 } }
    ChangeInProgress:
      description: Another membership change or snapshot is in progress
      content:
        application/problem+json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Problem'
              - properties: { type: { const: change-in-progress } }
          examples:
            open: { value: { type: change-in-progress, status: 409 } }
    StaleConfiguration:
      description: If-Match does not match the active configuration
      content:
        application/problem+json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Problem'
              - properties: { type: { const: stale-configuration } }
          examples:
            stale: { value: { type: stale-configuration, status: 412 } }
    TooLarge:
      description: A value is larger than 64 KiB
      content:
        application/problem+json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Problem'
              - properties: { type: { const: too-large } }
          examples:
            value: { value: { type: too-large, status: 413 } }
    UnsupportedMediaType:
      description: The body is not application/json
      content:
        application/problem+json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Problem'
              - properties: { type: { const: unsupported-media-type } }
          examples:
            text: { value: { type: unsupported-media-type, status: 415 } }
    PreconditionRequired:
      description: PUT /membership was sent without If-Match
      content:
        application/problem+json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Problem'
              - properties: { type: { const: precondition-required } }
          examples:
            missing: { value: { type: precondition-required, status: 428 } }
    Unsupported:
      description: The request needs a feature that this node does not have
      content:
        application/problem+json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Problem'
              - properties: { type: { const: unsupported } }
          examples:
            feature: { value: { type: unsupported, status: 501 } }
    Unavailable:
      description: The request was not served or appended to the log, and never will be
      content:
        application/problem+json:
          schema:
            oneOf:
              - $ref: '#/components/schemas/NotLeader'
              - $ref: '#/components/schemas/NotServing'
          examples:
            notLeader: { value: { type: not-leader, status: 503, leader: n2 } }
            unknownLeader: { value: { type: not-leader, leader: null } }
            noLeader: { value: { type: no-leader, status: 503 } }
            outOfSpace: { value: { type: out-of-space, status: 503 } }
    Maybe:
      description: The node lost its leadership or timed out while the request was in the log; the outcome is unknown
      content:
        application/problem+json:
          schema:
            allOf:
              - $ref: '#/components/schemas/Problem'
              - properties: { type: { const: maybe } }
          examples:
            lost: { value: { type: maybe, status: 504 } }
