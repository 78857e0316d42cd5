# SPDX-License-Identifier: Apache-2.0
# One node with a portal, tables and SQL, for a laptop. It has no TLS and needs no login, so its ports are open to this
# machine only.
#
#   docker compose -f infra/compose/compose.yaml up --wait
#
# Kafka is at 127.0.0.1:9092, and at myelin:19092 for other containers of the project. The portal is at http://127.0.0.1:8080.
name: myelin
services:
  myelin:
    # It is built from the sources if the engine does not have it.
    image: ${MYELIN_IMAGE:-myelin}
    pull_policy: never
    build:
      context: ../..
      dockerfile: infra/container/Dockerfile
    environment:
      MYELIN_LISTENERS: PLAINTEXT://:9092,CONTAINERS://:19092
      MYELIN_ADVERTISED_LISTENERS: PLAINTEXT://127.0.0.1:9092,CONTAINERS://myelin:19092
      MYELIN_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,CONTAINERS:PLAINTEXT
      # The schema registry takes the keys of applications in other containers, although it has no TLS.
      MYELIN_SASL_PLAINTEXT_SECRETS: "true"
      # SQL also runs on a kernel without Landlock. Remove this line if you publish the portal's port to other machines.
      MYELIN_SQL_SANDBOX: best-effort
    ports:
      - 127.0.0.1:8080:8080 # the portal
      - 127.0.0.1:8081:8081 # the schema registry, and topics over HTTP
      - 127.0.0.1:9092:9092 # Kafka
      - 127.0.0.1:9093:9093 # Kafka, for the portal's applications
      - 127.0.0.1:9190:9190 # the myelin tool
      - 127.0.0.1:9432:9432 # SQL tools, once the portal has a certificate (docs/start/docker.md)
    volumes:
      - data:/var/lib/myelin
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    stop_grace_period: 1m
volumes:
  data:
