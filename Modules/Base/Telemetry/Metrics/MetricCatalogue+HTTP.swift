// SPDX-License-Identifier: Apache-2.0

// The metrics of HTTP produce. Each broker counts the requests that it has received, whichever broker stores them.

extension MetricCatalogue {
    public static let httpProduceRequests = Metric(
        "myelin_http_produce_requests_total", .counter, .one, ["status"],
        help: "Requests to produce over HTTP, by the status of the answer.")
    public static let httpProduceDuration = Metric(
        "myelin_http_produce_duration_seconds", .histogram, .seconds,
        help: "Time from the arrival of a whole request to produce over HTTP until its answer was ready.")
    public static let httpProduceRecords = Metric(
        "myelin_http_produce_records_total", .counter, help: "Records that came over HTTP and were acknowledged.")
    public static let httpProduceHeldBytes = Metric(
        "myelin_http_produce_held_bytes", .gauge, .bytes,
        help: "Memory of the large bodies and the records of HTTP requests that are not answered yet.")

    static let httpProduce = [httpProduceRequests, httpProduceDuration, httpProduceRecords, httpProduceHeldBytes]
}
