openapi: 3.1.0
info:
  title: minikafka jobs
  version: "1"
  description: >-
    Sends records, works off jobs, and shows queues. An error has a JSON body with a message, except over HTTP/2 for 431 and a malformed URL.
    A request with an Origin header is refused. Responses have the header Minikafka-Api, which tells them from a gateway's.
servers:
  - url: http://localhost:8080
security:
  - {}
  - basic: []
  - bearer: []
  - certificate: []

paths:
  /v1/topics/{topic}/records:
    post:
      operationId: send
      summary: Append the body as one record
      description: >-
        Needs write on the topic, and on a schedule's target. The record also keeps these HTTP headers,
        with lower-case names: content-type, content-encoding, traceparent, ce-*, paddle-*, shopify-*,
        svix-*, x-github-*, x-gitlab-*, x-shopify-*, x-slack-*, x-twilio-*, and names that contain
        event, hmac, signature, timestamp or webhook. It omits those that suggest a credential, such as
        a name with token, secret, password, api-key or proxy, or a Basic or Bearer value.
        The only transfer coding is chunked.
      parameters:
        - $ref: "#/components/parameters/topic"
        - name: key
          in: query
          description: Form-encoded bytes. Their murmur2 hash chooses the partition.
          schema: {type: string}
        - name: at
          in: query
          description: >-
            The due time, on a queue or a schedule. A duration after now, or RFC 3339 with a zone.
            A queue passes the job to its schedule; it needs id, and refuses key.
          schema: {type: string, examples: ["+1d", "2027-01-31T12:00:00Z"]}
        - name: id
          in: query
          description: >-
            1 to 256 bytes of UTF-8. With at or cron, it becomes the job's key, and replaces the job
            that waits under it. On a schedule, it is another name for key. Otherwise the topic
            stores the job once for up to an hour, with the ID in the header minikafka.id.
          schema: {type: string}
        - name: cron
          in: query
          description: Repeats the job. It is routed like at, and excludes it. Sending it again neither adds nor loses a run.
          schema: {type: string, examples: ["0 6 * * mon-fri", "@daily"]}
        - name: zone
          in: query
          description: The time zone of cron.
          schema: {type: string, default: UTC, examples: [Europe/Berlin]}
        - name: "null"
          in: query
          description: Sends a null value; the body must be empty. With at=now, it cancels the delayed job with this id or key.
          schema: {type: boolean, default: false}
        - name: header
          in: query
          description: >-
            The name of a further HTTP header to keep, even one that suggests a credential.
            Authorization, Proxy-Authorization, Cookie, lists and wildcards are refused.
          schema: {type: array, items: {type: string}}
        - name: Minikafka-Headers
          in: header
          description: The record's headers, form-encoded. A null has no equals sign. The headers minikafka.id and minikafka.id.check are dropped.
          schema: {type: string, examples: ["a=1&b=%FF"]}
      requestBody:
        content:
          "*/*":
            schema: {type: string, format: binary, maxLength: 1048576}
      responses:
        "200":
          description: The record is fsynced, whatever the topic's flush.policy is.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Position"}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/UnknownTopic"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "408": {$ref: "#/components/responses/SlowBody"}
        "409": {$ref: "#/components/responses/SendConflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "414": {$ref: "#/components/responses/LongUrl"}
        "429": {$ref: "#/components/responses/TooMany"}
        "431": {$ref: "#/components/responses/LargeHeaders"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/topics/{topic}/batch:
    post:
      operationId: batch
      summary: Append up to 500 jobs
      description: >-
        Has the rights and limits of send. The batch is validated whole, so any 4xx stores nothing.
        If one job is at fault, the 400, 409 or 413 has its index; send the others again.
        On a queue, either all jobs have at or cron, or none.
        Jobs without a key share one partition. Keep a batch to about 1 MiB: it is refused above
        2 MiB of keys, values and headers, or 7 MiB of JSON. One job of the largest size always fits.
      parameters:
        - $ref: "#/components/parameters/topic"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [jobs]
              additionalProperties: false
              properties:
                jobs: {type: array, maxItems: 500, items: {$ref: "#/components/schemas/NewJob"}}
      responses:
        "200":
          description: All jobs are fsynced. Their positions are in the order of the request.
          content:
            application/json:
              schema:
                type: object
                required: [jobs]
                properties:
                  jobs: {type: array, items: {$ref: "#/components/schemas/Position"}}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/UnknownTopic"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "408": {$ref: "#/components/responses/SlowBody"}
        "409": {$ref: "#/components/responses/SendConflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "414": {$ref: "#/components/responses/LongUrl"}
        "429": {$ref: "#/components/responses/TooMany"}
        "431": {$ref: "#/components/responses/LargeHeaders"}
        "503":
          description: >-
            A temporary fault. If the body has jobs, send again only those with an error.
            Otherwise send all again, which can duplicate those without an id.
          headers: {Retry-After: {description: Seconds., schema: {type: integer}}}
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
                  jobs:
                    type: array
                    items:
                      oneOf:
                        - $ref: "#/components/schemas/Position"
                        - {type: object, required: [error], properties: {error: {type: string}}}

  /v1/groups/{group}/topics/{topic}/next:
    post:
      operationId: next
      summary: Lock the next job
      description: Needs read on the group and the topic. Creates the share group. Refuses a schedule; name its target.
      parameters:
        - {name: group, in: path, required: true, schema: {type: string}}
        - $ref: "#/components/parameters/topic"
        - name: wait
          in: query
          description: How long to wait for a job, at most 60s.
          schema: {type: string, default: 20s}
      responses:
        "200":
          description: The job's value.
          headers:
            Minikafka-Receipt:
              description: Identifies this attempt in the routes for receipts.
              schema: {type: string}
            Minikafka-Attempt:
              description: 1 for the first delivery.
              schema: {type: integer}
            Minikafka-Partition:
              schema: {type: integer}
            Minikafka-Offset:
              schema: {type: integer, format: int64}
            Minikafka-Timestamp:
              description: Milliseconds since 1970.
              schema: {type: integer, format: int64}
            Minikafka-Lock-Ms:
              description: The lock's duration.
              schema: {type: integer}
            Minikafka-Key:
              description: The percent-encoded key, unless it is null.
              schema: {type: string}
            Minikafka-Headers:
              description: The record's headers, form-encoded. A null has no equals sign.
              schema: {type: string}
            Minikafka-Null:
              description: Present if the value is null.
              schema: {type: boolean}
            Minikafka-Truncated:
              description: Present if the key or some headers did not fit into 8 KiB.
              schema: {type: boolean}
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        "204":
          description: No job came in time.
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/UnknownTopic"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/Conflict"}
        "414": {$ref: "#/components/responses/LongUrl"}
        "429": {$ref: "#/components/responses/TooMany"}
        "431": {$ref: "#/components/responses/LargeHeaders"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/groups/{group}/topics/{topic}/work:
    post:
      operationId: work
      summary: Settle up to 500 receipts, and then lock the next jobs
      description: >-
        Has the rights and limits of next and of the routes for receipts, and needs one fsync.
        A request with a receipt never waits, and gets no jobs where next would get an error.
        Its 409 means that the group has renewal disabled; the other receipts were applied.
        The jobs of a lost response return when their locks end.
      parameters:
        - {name: group, in: path, required: true, schema: {type: string}}
        - $ref: "#/components/parameters/topic"
        - name: max
          in: query
          description: >-
            The most jobs to take; 0 only settles. A response can have fewer although more are available.
            It has about 1 MiB of records at most, or one larger job.
          schema: {type: integer, minimum: 0, maximum: 500, default: 1}
        - name: wait
          in: query
          description: How long to wait for the first job, at most 60s.
          schema: {type: string, default: 20s}
      requestBody:
        description: Receipts of this group and topic, each under its action. The body may be empty.
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                accept: {type: array, items: {type: string}}
                renew: {type: array, items: {type: string}}
                return: {type: array, items: {$ref: "#/components/schemas/Return"}}
                release: {type: array, items: {$ref: "#/components/schemas/Failure"}}
                reject: {type: array, items: {$ref: "#/components/schemas/Failure"}}
      responses:
        "200":
          description: The receipts and the new locks are fsynced. A long response is chunked.
          content:
            application/json:
              schema:
                type: object
                required: [jobs, gone, lockMs]
                properties:
                  jobs: {type: array, items: {$ref: "#/components/schemas/Job"}}
                  gone:
                    description: The receipts that would get 410 alone. After a retry, the first try may have settled them.
                    type: array
                    items: {type: string}
                  lockMs: {description: The group's current lock duration., type: integer}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/UnknownTopic"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "408": {$ref: "#/components/responses/SlowBody"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "414": {$ref: "#/components/responses/LongUrl"}
        "429": {$ref: "#/components/responses/TooMany"}
        "431": {$ref: "#/components/responses/LargeHeaders"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/receipts/{receipt}/accept:
    post:
      operationId: accept
      summary: Finish the job
      parameters:
        - $ref: "#/components/parameters/receipt"
      responses:
        "204": {$ref: "#/components/responses/Changed"}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "410": {$ref: "#/components/responses/Gone"}
        "414": {$ref: "#/components/responses/LongUrl"}
        "429": {$ref: "#/components/responses/TooMany"}
        "431": {$ref: "#/components/responses/LargeHeaders"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/receipts/{receipt}/release:
    post:
      operationId: release
      summary: End this attempt, and retry the job after its delay
      parameters:
        - $ref: "#/components/parameters/receipt"
      requestBody: {$ref: "#/components/requestBodies/ErrorText"}
      responses:
        "204": {$ref: "#/components/responses/Changed"}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "410": {$ref: "#/components/responses/Gone"}
        "414": {$ref: "#/components/responses/LongUrl"}
        "429": {$ref: "#/components/responses/TooMany"}
        "431": {$ref: "#/components/responses/LargeHeaders"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/receipts/{receipt}/reject:
    post:
      operationId: reject
      summary: Fail the job without another attempt
      parameters:
        - $ref: "#/components/parameters/receipt"
      requestBody: {$ref: "#/components/requestBodies/ErrorText"}
      responses:
        "204": {$ref: "#/components/responses/Changed"}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "410": {$ref: "#/components/responses/Gone"}
        "414": {$ref: "#/components/responses/LongUrl"}
        "429": {$ref: "#/components/responses/TooMany"}
        "431": {$ref: "#/components/responses/LargeHeaders"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/receipts/{receipt}/renew:
    post:
      operationId: renew
      summary: Start the lock's duration again
      parameters:
        - $ref: "#/components/parameters/receipt"
      responses:
        "204":
          description: The lock is renewed.
          headers:
            Minikafka-Lock-Ms:
              description: The group's current lock duration. The lock lasts at least this long.
              schema: {type: integer}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "414": {$ref: "#/components/responses/LongUrl"}
        "429": {$ref: "#/components/responses/TooMany"}
        "431": {$ref: "#/components/responses/LargeHeaders"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/receipts/{receipt}/return:
    post:
      operationId: return
      summary: Hand the job back, without using an attempt
      parameters:
        - $ref: "#/components/parameters/receipt"
        - name: delay
          in: query
          description: How long the job waits before its next delivery, at most 24h.
          schema: {type: string, default: 0s, examples: [30s]}
      responses:
        "204": {$ref: "#/components/responses/Changed"}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "410": {$ref: "#/components/responses/Gone"}
        "414": {$ref: "#/components/responses/LongUrl"}
        "429": {$ref: "#/components/responses/TooMany"}
        "431": {$ref: "#/components/responses/LargeHeaders"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/groups/{group}:
    get:
      operationId: counts
      summary: Count a queue's jobs, such as for an autoscaler
      description: Needs describe on the group. It covers the topics that the user may describe.
      parameters:
        - {name: group, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The sum of the topics.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Counts"
                required: [paused, hasWorkers, topics]
                properties:
                  paused: {type: boolean}
                  pausedAt: {$ref: "#/components/schemas/Time"}
                  hasWorkers: {type: boolean}
                  topics: {type: object, additionalProperties: {$ref: "#/components/schemas/Counts"}}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/UnknownGroup"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/Conflict"}
        "414": {$ref: "#/components/responses/LongUrl"}
        "429": {$ref: "#/components/responses/TooMany"}
        "431": {$ref: "#/components/responses/LargeHeaders"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/groups/{group}/jobs:
    get:
      operationId: jobs
      summary: List up to 100 jobs, with their states and last errors
      description: >-
        Needs read on the group, and leaves out the topics that the user may not read.
        Running jobs come first, then retrying, failed and waiting ones. A job whose state changes meanwhile can be missed or repeated.
      parameters:
        - {name: group, in: path, required: true, schema: {type: string}}
        - name: state
          in: query
          description: Finished needs a key.
          schema: {$ref: "#/components/schemas/State"}
        - name: key
          in: query
          description: Searches the topics for this whole key, of up to 4,096 bytes of text. Each partition's newest job comes first.
          schema: {type: string}
        - name: cursor
          in: query
          description: The cursor of the previous page, with the same state and key.
          schema: {type: string}
      responses:
        "200":
          description: A page. It can be short or empty although it has a cursor.
          content:
            application/json:
              schema:
                type: object
                required: [jobs]
                properties:
                  jobs: {type: array, items: {$ref: "#/components/schemas/ListedJob"}}
                  cursor: {description: Absent on the last page., type: string}
                  notes: {description: "What was left out, or why the key has no job.", type: array, items: {type: string}}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/UnknownGroup"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/Conflict"}
        "414": {$ref: "#/components/responses/LongUrl"}
        "429": {$ref: "#/components/responses/TooMany"}
        "431": {$ref: "#/components/responses/LargeHeaders"}
        "503": {$ref: "#/components/responses/Unavailable"}

components:
  securitySchemes:
    basic: {type: http, scheme: basic}
    bearer: {type: http, scheme: bearer}
    certificate: {type: mutualTLS}
  parameters:
    topic: {name: topic, in: path, required: true, schema: {type: string}}
    receipt:
      name: receipt
      in: path
      required: true
      description: A job's Minikafka-Receipt. Using it needs read on its group and topic.
      schema: {type: string}
  requestBodies:
    ErrorText:
      description: Why the job failed. The broker keeps the first 1 KiB.
      content: {text/plain: {schema: {type: string}}}
  schemas:
    Error:
      type: object
      required: [message]
      properties:
        message: {type: string}
        index: {description: "The job of a batch that is at fault, from 0.", type: integer}
    Position:
      type: object
      required: [partition, offset]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64}
        topic: {description: "The schedule that holds a queue's delayed job; the position is in it.", type: string}
        id: {description: Present with topic., type: string}
        duplicate: {description: "True if the topic already has a job with this id; the position is that job's.", type: boolean}
    Content:
      description: Text, which is stored as UTF-8. An object or array is stored as compact JSON.
      type: [string, object, array, "null"]
    Base64: {type: [string, "null"], contentEncoding: base64}
    NewJob:
      description: >-
        Needs value or valueBase64, of at most 1 MiB. A null value cancels a scheduled job.
        The key and headers may have 8 KiB when percent-encoded.
      type: object
      additionalProperties: false
      properties:
        value: {$ref: "#/components/schemas/Content"}
        valueBase64: {$ref: "#/components/schemas/Base64"}
        key: {$ref: "#/components/schemas/Content"}
        keyBase64: {$ref: "#/components/schemas/Base64"}
        headers:
          type: [array, "null"]
          items:
            type: object
            required: [key]
            additionalProperties: false
            properties:
              key: {type: string}
              value: {$ref: "#/components/schemas/Content"}
              valueBase64: {$ref: "#/components/schemas/Base64"}
        at: {description: As in send., type: [string, "null"], examples: ["+1d", "2027-01-31T12:00:00Z"]}
        id: {description: As in send., type: [string, "null"]}
        cron: {description: As in send., type: [string, "null"]}
        zone: {description: As in send., type: [string, "null"]}
    Job:
      description: >-
        Bytes that are not text are in the field with the suffix Base64, and the other field is absent.
        A null key and an empty list of headers are absent too.
      type: object
      required: [receipt, attempt, partition, offset, timestamp]
      properties:
        receipt: {description: Also valid in the routes for receipts., type: string}
        attempt: {description: 1 for the first delivery., type: integer}
        partition: {type: integer}
        offset: {type: integer, format: int64}
        timestamp: {description: Milliseconds since 1970., type: integer, format: int64}
        value: {type: [string, "null"]}
        valueBase64: {type: string, contentEncoding: base64}
        key: {type: string}
        keyBase64: {type: string, contentEncoding: base64}
        headers:
          type: array
          items:
            type: object
            properties:
              key: {type: string}
              keyBase64: {description: Only a Kafka client can store a name that is not UTF-8., type: string, contentEncoding: base64}
              value: {type: [string, "null"]}
              valueBase64: {type: string, contentEncoding: base64}
    Time: {description: Milliseconds since 1970., type: integer, format: int64}
    State: {type: string, enum: [waiting, running, retrying, failed, finished]}
    Counts:
      type: object
      required: [waiting, running, retrying, failed, waitingAtMost]
      properties:
        waiting: {type: integer, format: int64}
        running: {type: integer, format: int64}
        retrying: {type: integer, format: int64}
        failed: {type: integer, format: int64}
        waitingAtMost: {description: "Whether waiting is an upper bound, because of transactions or compaction.", type: boolean}
        delayed: {description: "The jobs in the queue's schedule; a recurring one counts once. Absent without a schedule.", type: integer}
        delayedAtLeast: {description: "Present if delayed is a lower bound, because not all of them are in memory.", type: boolean}
        stopped:
          description: Present while a limit keeps new jobs waiting. Retries that are due still run.
          type: object
          required: [code, reason, fix]
          properties:
            code: {type: string, enum: [too_many_retries, upgrade_not_finalized, memory]}
            reason: {type: string}
            fix: {type: string}
        forgotten:
          description: Failed jobs that were dropped for lack of space, and cannot be listed or sent back. Absent if there are none.
          type: integer
          format: int64
    ListedJob:
      description: What the broker does not know is absent, such as the key of a deleted record.
      type: object
      required: [topic, partition, offset, state]
      properties:
        topic: {type: string}
        partition: {type: integer}
        offset: {type: integer, format: int64}
        state: {$ref: "#/components/schemas/State"}
        timestamp: {$ref: "#/components/schemas/Time"}
        key: {type: string}
        keyBase64: {type: string, contentEncoding: base64}
        keyTruncated: {description: Present if the key has over 256 bytes., type: boolean}
        attempt: {description: The deliveries so far., type: integer}
        since: {description: "When it started running, was released, or failed.", $ref: "#/components/schemas/Time"}
        until: {description: "When its lock ends, or its retry is due.", $ref: "#/components/schemas/Time"}
        owner: {description: The member that runs it., type: string}
        failure: {type: string, enum: [rejected, exhausted, expired, deleted]}
        lastError:
          type: object
          properties:
            text: {type: string}
            attempt: {type: integer}
            at: {$ref: "#/components/schemas/Time"}
    Failure:
      description: A receipt, alone or with the reason.
      type: [object, string]
      required: [receipt]
      additionalProperties: false
      properties:
        receipt: {type: string}
        error: {description: Why the job failed. The broker keeps the first 1 KiB., type: [string, "null"]}
    Return:
      description: A receipt, alone or with a delay.
      type: [object, string]
      required: [receipt]
      additionalProperties: false
      properties:
        receipt: {type: string}
        delayMs: {description: How long the job waits before its next delivery., type: [integer, "null"], minimum: 0, maximum: 86400000}
  responses:
    Changed:
      description: This request has changed this attempt.
    Invalid:
      description: >-
        A parameter, the transfer coding, the JSON or a receipt is invalid, or the topic refuses the record.
        There is no body if the request is not valid HTTP, as with a URL that is not percent-encoded.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Unauthenticated:
      description: The login is missing or wrong.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Forbidden:
      description: An ACL or the host check refuses the request, or it has an Origin header.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    UnknownTopic:
      description: The topic does not exist.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    UnknownGroup:
      description: The group does not exist. It is created by its first worker, or by `apply`.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    OtherMethod:
      description: The route takes another method.
      headers: {Allow: {schema: {type: string, enum: [GET, POST]}}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    LongUrl:
      description: The request line exceeds 14 KiB in HTTP/1.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    LargeHeaders:
      description: The headers exceed 20 KiB in HTTP/1, or 64 KiB in HTTP/2.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    SlowBody:
      description: The body did not arrive in time. Nothing is stored.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Conflict:
      description: The group is not a share group, has renewal disabled, or is new to a used topic and needs `group reset`.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    SendConflict:
      description: >-
        The job is delayed, and the queue's schedule is missing or has another target. Or the record is a tombstone,
        another hash probably placed its key, and the key is not among the newest records of its own partition.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Gone:
      description: The receipt's lock, group or topic is gone. A repeated accept gets this too.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    TooLarge:
      description: A value exceeds 1 MiB or max.message.bytes, a key and headers exceed 8 KiB, or a batch exceeds its limits.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    TooMany:
      description: A quota is exceeded, or too many requests are in progress. Retry.
      headers: {Retry-After: {description: Seconds., schema: {type: integer}}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Unavailable:
      description: A temporary fault. The request may have taken effect. Retry.
      headers: {Retry-After: {description: Seconds., schema: {type: integer}}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
