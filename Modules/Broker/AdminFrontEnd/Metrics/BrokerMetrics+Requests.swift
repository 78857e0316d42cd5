// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Primitives
internal import Shard
internal import Telemetry
internal import Transport

extension BrokerMetrics {
    static let requests: Table = [
        Metric(
            "myelin_requests_total", .counter, .one, ["api", "error"],
            help: "Kafka requests answered, by API and by the first error code in the response (NONE without one)."
        ).readingSeries(each: \.shards) { shard, series in
            for api in APIKey.allCases {
                for code in ErrorPlace.names.indices {
                    let count = shard.requests.answerCounts[APIPlace.of(api) * ErrorPlace.count + code]
                    guard let name = ErrorPlace.names[code], count > 0 || code == ErrorPlace.of(0) else { continue }
                    series.add(count, api.name, name)
                }
            }
        },
        Metric(
            "myelin_request_duration_seconds", .histogram, .seconds, ["api"],
            help:
                "Time from the arrival of a whole request until its response was ready, waiting of long polls included."
        ).readingSeries(each: \.shards) { shard, series in
            for api in APIKey.allCases { series.add(histogram: shard.requests.latencies[APIPlace.of(api)], api.name) }
        },
        Metric(
            "myelin_received_bytes_total", .counter, .bytes,
            help: "Bytes received from clients, size prefixes included."
        ).reading(each: \.shards) { $0.transport.receivedByteCount },
        Metric(
            "myelin_sent_bytes_total", .counter, .bytes, help: "Bytes written to clients, files included."
        ).reading(each: \.shards) { $0.transport.sentByteCount },
        Metric("myelin_connections", .gauge, help: "Client connections open now.").reading(each: \.shards) {
            $0.transport.openCount
        },
        Metric(
            "myelin_connections_accepted_total", .counter, help: "Client connections let in."
        ).reading(each: \.shards) { $0.transport.acceptedCount },
        Metric(
            "myelin_connections_rejected_total", .counter, .one, ["reason"],
            help:
                "Connections refused: total (too many), address (too many of one address), address_rate (too often), tls (the handshake failed), accept (mostly no descriptor)."
        ).readingSeries(each: \.shards) { shard, series in
            series.add(shard.transport.rejectedByTotalCount, "total")
            series.add(shard.transport.rejectedByAddressCount, "address")
            series.add(shard.transport.rejectedByRateCount, "address_rate")
            series.add(shard.transport.rejectedByTLSCount, "tls")
            series.add(shard.transport.acceptFailureCount, "accept")
        },
        Metric(
            "myelin_connections_cut_total", .counter, .one, ["reason"],
            help:
                "Connections ended from here: idle, slow (a request came too slowly), stalled (the peer reads nothing), overflow (too much unread output)."
        ).readingSeries(each: \.shards) { shard, series in
            series.add(shard.transport.idleCount, "idle")
            series.add(shard.transport.slowCount, "slow")
            series.add(shard.transport.stallCount, "stalled")
            series.add(shard.transport.overflowCount, "overflow")
        },
        Metric(
            "myelin_connections_delayed_total", .counter,
            help: "Connections let in later than they came (max.connection.creation.rate)."
        ).reading(each: \.shards) { $0.transport.delayedCount },
        Metric(
            "myelin_connections_moved_total", .counter,
            help: "Moves of a client's connection or a leader's link to the shard that owns its partitions."
        ).reading(each: \.shards) { $0.transport.movedCount },
        Metric(
            "myelin_certificate_left_seconds", .gauge, .seconds, ["listener"],
            help: "Time until the certificate ends that a listener with TLS shows now."
        ).readingSeries { scrape, series in
            for (listener, endsAt) in scrape.certificates {
                series.add((endsAt.rawValue - scrape.now.rawValue).clampedTimes(1_000_000), listener)
            }
        },
        Metric(
            "myelin_request_held_bytes", .gauge, .bytes,
            help: "Bytes of requests that have begun or are not answered (queued.max.request.bytes)."
        ).reading(each: \.shards) { $0.transport.heldByteCount },
        Metric(
            "myelin_response_held_bytes", .gauge, .bytes,
            help: "Bytes of responses in memory that clients have not read (myelin.response.buffer.bytes)."
        ).reading(each: \.shards) { $0.responses?.heldByteCount ?? 0 },
        Metric(
            "myelin_response_held_descriptors", .gauge,
            help: "File descriptors of responses that clients have not read. They may take an eighth of the limit."
        ).reading(each: \.shards) { $0.responses?.heldDescriptorCount ?? 0 },
        Metric(
            "myelin_response_waits_total", .counter,
            help: "Times that a fetch waited because its user had filled its share of myelin.response.buffer.bytes."
        ).reading(each: \.shards) { $0.roomWaitCount },
        Metric(
            "myelin_frames_rejected_total", .counter, .one, ["reason"],
            help:
                "Frames refused and their connections closed: bad size, unknown API or version, undecodable, not logged in."
        ).readingSeries(each: \.shards) { shard, series in
            series.add(shard.transport.invalidFrameCount, "bad_size")
            for (reason, count) in zip(RejectReason.allCases, shard.requests.rejectedFrameCounts) {
                series.add(count, reason.rawValue)
            }
        },
        Metric(
            "myelin_logins_total", .counter, .one, ["mechanism", "outcome"],
            help: "Logins of Kafka clients that ended: succeeded, or why they failed."
        ).readingSeries(each: \.shards) { shard, series in
            for (mechanism, counts) in shard.requests.loginCounts {
                for (refusal, count) in counts {
                    series.add(count, mechanism.rawValue, refusal?.rawValue ?? "succeeded")
                }
            }
        },
        Metric(
            "myelin_audit_records_waiting", .gauge,
            help: "Records of the audit that wait to be kept; many in an outage of the topic __audit."
        ).reading(each: \.shards) { $0.metrics.waitingAuditRecordCount },
    ]

    static let httpProduce: Table = [
        Metric(
            "myelin_http_produce_requests_total", .counter, .one, ["status"],
            help: "Requests to produce over HTTP, by the status of the answer."
        ).readingSeries { scrape, series in
            for (status, count) in scrape.http.produce.requestsByStatus { series.add(count, "\(status)") }
        },
        Metric(
            "myelin_http_produce_duration_seconds", .histogram, .seconds,
            help: "Time from the arrival of a whole request to produce over HTTP until its answer was ready."
        ).readingSeries { scrape, series in
            series.add(histogram: scrape.http.produce.latency[0])
        },
        Metric(
            "myelin_http_produce_records_total", .counter, help: "Records that came over HTTP and were acknowledged."
        ).reading { $0.http.produce.recordCount },
        Metric(
            "myelin_http_produce_held_bytes", .gauge, .bytes,
            help: "Memory of the large bodies and the records of HTTP requests that are not answered yet."
        ).reading { $0.http.produce.heldByteCount },
    ]

    static let httpRead: Table = [
        Metric(
            "myelin_http_read_requests_total", .counter, .one, ["status"],
            help: "Requests for a key or a stream over HTTP, by the status of the answer."
        ).readingSeries { scrape, series in
            for (status, count) in scrape.http.read.requestsByStatus { series.add(count, "\(status)") }
        },
        Metric(
            "myelin_http_read_duration_seconds", .histogram, .seconds,
            help: "Time from the arrival of such a request until its answer was ready, or its stream began."
        ).readingSeries { scrape, series in
            series.add(histogram: scrape.http.read.latency[0])
        },
        Metric("myelin_http_read_records_total", .counter, help: "Records that were sent to readers over HTTP.")
            .reading { $0.http.read.recordCount },
        Metric(
            "myelin_http_read_held_bytes", .gauge, .bytes,
            help: "Memory of the indexes of keys, and of the records that streams have yet to send."
        ).reading { $0.http.read.heldByteCount },
    ]
}
