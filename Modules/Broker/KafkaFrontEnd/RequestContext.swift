// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
package import KafkaProtocol
internal import NodeRuntime
package import Primitives
internal import Shard

/// A request in progress: its client, its version, and where its response goes.
package struct RequestContext {
    package let connection: KafkaConnection
    let slot: UInt64
    package let api: APIKey
    package let version: Int16
    let correlationID: Int32
    package let clientID: String?
    let arrival: Instant
    /// The size of the request frame, without its size prefix.
    let byteCount: Int
    /// The client's quotas; nil when it has none.
    let rates: ClientRates?
    /// Present if the request is audited.
    var act: AuditedAct?
    /// The entries that the client is not authorized for, if the rest of the request is served.
    var refused: RefusedEntries?

    var label: ClientLabel { connection.label(clientID: clientID) }
}

/// The answer to entries that the gate has taken out of a request.
final class RefusedEntries {
    fileprivate let answer: any ProtocolResponse

    init(_ answer: some ProtocolResponse) { self.answer = answer }
}

// MARK: Responses

extension RequestContext {
    /// Encodes `response` and hands it to the connection, which sends it in request order.
    ///
    /// - Parameter wait: The client's throttle time under the quota `key`. The request time quota is checked here.
    package func respond<Response: ProtocolResponse>(
        _ response: Response, waitNanoseconds wait: Int64 = 0, for key: QuotaKey? = nil
    ) {
        if let entries = refused, let refused = entries.answer as? Response {
            act?.end(with: response)
            var (whole, request) = (response, self)
            whole.add(refused)
            request.refused = nil
            return request.respond(whole, waitNanoseconds: wait, for: key)
        }
        let shard = connection.shard
        guard let rates else { return send(response, on: shard) }
        let throttle = Throttle(rates, wait, for: key, at: shard.now)
        guard throttle.nanoseconds > 0 else { return send(response, on: shard) }
        var told = response
        if var throttled = response as? any ThrottledResponse {
            throttled.throttleTimeMs = throttle.milliseconds
            if let same = throttled as? Response { told = same }
        }
        send(told, on: shard)
        connection.mute(throttle)
    }

    /// Sends a fetch response without copying its records into the encoding buffer.
    func respond(_ response: some RecordsResponse, records: [FetchedRecords]) {
        let shard = connection.shard
        let kafka = KafkaService.of(shard)
        var answer = kafka.encoder.layOut(response, records, for: self)
        guard let rates else { return finish(answer, errorCode: response.firstErrorCode, on: shard) }
        let wait = rates.fetch?.use(Double(answer.byteCount), at: shard.now) ?? 0
        let throttle = Throttle(rates, wait, for: .consumerByteRate, at: shard.now)
        if throttle.nanoseconds > 0 {
            var told = response
            told.throttleTimeMs = throttle.milliseconds
            answer = kafka.encoder.layOut(told, records, for: self)
        }
        finish(answer, errorCode: response.firstErrorCode, on: shard)
        connection.mute(throttle)
    }

    /// Completes a request that gets no response. The error code only goes to the metrics.
    func respondNothing(errorCode: Int16, on shard: BrokerShard) { finish(.none, errorCode: errorCode, on: shard) }

    /// The most record bytes of a response. It never exceeds the burst of the client's quota, but for its first batch.
    func fetchByteCountMax(asked: Int32, on shard: BrokerShard) -> Int {
        let asked = min(max(0, Int(asked)), shard.limits.fetchByteCountMax)
        guard let fetch = rates?.fetch else { return asked }
        return Int(min(Double(asked), fetch.burst))
    }

    private func send<Response: ProtocolResponse>(_ response: Response, on shard: BrokerShard) {
        precondition(Response.apiKey == api, "\(Response.apiKey) answers \(api)")
        let kafka = KafkaService.of(shard)
        guard let answer = kafka.encoder.encode(response, for: self) else {
            shard.logger.error(
                "the answer to \(api) of client '\(clientID ?? "")' has \(kafka.encoder.byteCount) bytes: its connection is closed",
                limitedBy: "answer too large")
            return connection.reject(.answerTooLarge)
        }
        let code = response.firstErrorCode
        guard let act else { return finish(answer, errorCode: code, on: shard) }
        act.end(with: response)
        let waiting = answer.waiting
        act.audit(self, on: shard) { finish(waiting, errorCode: code, on: shard) }
    }

    private func finish(_ answer: KafkaConnection.Answer, errorCode: Int16, on shard: BrokerShard) {
        let nanoseconds = shard.now.nanoseconds - arrival.nanoseconds
        KafkaService.of(shard).metrics.answered(api, errorCode, afterNanoseconds: nanoseconds)
        connection.complete(slot, answer)
    }
}

/// A client's throttle time, and the quota that causes it.
struct Throttle {
    let key: QuotaKey
    let nanoseconds: Int64

    /// - Parameter wait: The throttle time under `key`. The request time quota applies instead if it is longer.
    init(_ rates: ClientRates, _ wait: Int64, for key: QuotaKey?, at now: Instant) {
        let requestWait = rates.request?.waitNanoseconds(at: now) ?? 0
        self.key = wait >= requestWait ? key ?? .requestPercentage : .requestPercentage
        nanoseconds = max(wait, requestWait)
    }

    /// The throttle time that is reported to the client, rounded up.
    var milliseconds: Int32 { Int32(clamping: (nanoseconds - 1) / 1_000_000 + 1) }
}
