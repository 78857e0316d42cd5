// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import ControllerNode
internal import KafkaProtocol
internal import NodeRuntime
package import Primitives
internal import Shard

/// Why a connection is ended instead of answered.
package enum RejectReason: String, CaseIterable, Sendable {
    case unknownAPI = "unknown_api"
    case unsupportedVersion = "unsupported_version"
    case malformedRequest = "malformed_request"
    case answerTooLarge = "answer_too_large"
    /// The client sent a request before it authenticated, or after its session expired.
    case notLoggedIn = "not_logged_in"
    case loginFailed = "login_failed"
    /// The queue of logins waiting to be checked is full.
    case tooManyLogins = "too_many_logins"
    /// The login cannot be checked now. Clients try again after a closed connection, but not after an error code.
    case loginUnchecked = "login_unchecked"
    /// The credential that the client logged in with is no longer valid.
    case revoked
    /// `myelin cluster restore` has not finished.
    case restoring
    /// The broker is cut off from its cluster, so its metadata may name former leaders.
    case isolated
}

/// Reads the header of each request, and hands the request to the handler of its API.
struct Dispatcher {
    let shard: BrokerShard
    private var kafka: KafkaService { .of(shard) }

    /// Handles one request frame. The response goes to `slot` of the connection, now or later.
    func serve(_ frame: SharedBytes, on connection: KafkaConnection, slot: UInt64) {
        var reader = ByteReader(frame)
        do {
            switch try IncomingRequest(decoding: &reader) {
            case .supported(let api, let header):
                guard api == .produce || frame.count <= otherRequestByteCountMax else {
                    return refuse(frame, api, header, on: connection)
                }
                let now = shard.now
                guard connection.login.admits(api, at: now) else {
                    // A client whose session has expired just connects again.
                    guard !connection.login.isProved else { return connection.reject(.notLoggedIn) }
                    let cause = "this listener demands a login"
                    return reject(api, of: header.clientID, on: connection, .notLoggedIn, because: cause)
                }
                connection.count(api, clientID: header.clientID, at: now)
                let context = RequestContext(
                    connection: connection, slot: slot, api: api, version: header.apiVersion,
                    correlationID: header.correlationID, clientID: header.clientID, arrival: now,
                    byteCount: frame.count, rates: kafka.hasQuotas ? connection.rates(ofClient: header.clientID) : nil,
                    act: .begin(api, on: shard))
                try dispatch(context, &reader)
                if let rate = context.rates?.request {
                    rate.use(Double(shard.now.nanoseconds - context.arrival.nanoseconds), at: shard.now)
                }
            case .unsupportedVersion(.apiVersions, let header):
                ApiVersionsHandler(shard: shard).refuseVersion(header, on: connection, slot: slot)
            case .unsupportedVersion(let api, let header):
                refuse(version: header.apiVersion, of: api, frame, on: connection)
            case .unknownAPI(let header)
            where header.apiKey == CarriedCall.apiKey && frame.count <= otherRequestByteCountMax:
                try CarriedCallHandler(shard: shard).handle(frame, on: connection, slot: slot)
            case .unknownAPI: connection.reject(.unknownAPI)
            }
        } catch {
            connection.reject(.malformedRequest)
        }
    }

    /// The size limit for requests other than Produce, which take many times their size once decoded. An operator whose
    /// group assignments need more can raise `myelin.connection.request.bytes.max`.
    private var otherRequestByteCountMax: Int { max(8 << 20, shard.limits.connectionRequestByteCountMax / 2) }

    private func refuse(
        _ frame: SharedBytes, _ api: APIKey, _ header: RequestHeader, on connection: KafkaConnection
    ) {
        let client = header.clientID ?? ""
        shard.logger.error(
            "client '\(client)' sends \(frame.count) bytes to \(api), and the limit is \(otherRequestByteCountMax): disconnecting it",
            limitedBy: "request too large")
        connection.reject(.malformedRequest)
    }

    /// The client sees only a closed connection, so the log has to name the cause.
    private func refuse(version: Int16, of api: APIKey, _ frame: SharedBytes, on connection: KafkaConnection) {
        var reader = ByteReader(frame)
        let client = (try? RequestHeader(decoding: &reader, headerVersion: 1))?.clientID?.prefix(200) ?? ""
        let (host, versions) = (connection.client.host, api.validVersions)
        shard.logger.warning(
            "client '\(client)' at \(host) sends version \(version) of \(api.name), and only \(versions.lowerBound) to \(versions.upperBound) are served: disconnecting it",
            limitedBy: "version of \(api.name)")
        let cause = "the broker does not serve version \(version) of this request"
        reject(api, of: String(client), on: connection, .unsupportedVersion, because: cause)
    }

    private func reject(
        _ api: APIKey, of clientID: String?, on connection: KafkaConnection, _ reason: RejectReason,
        because cause: String
    ) {
        shard.clients.noteRefusal(
            of: api.name, by: connection.client, connection.label(clientID: clientID), because: cause)
        connection.reject(reason)
    }

    private func dispatch(_ context: RequestContext, _ reader: inout ByteReader) throws(DecodeError) {
        switch context.api {
        // Those without `pass` check access themselves, each time they look at a topic.
        case .produce: try ProduceHandler.handle(&reader, context, on: shard)
        case .fetch: FetchHandler(shard: shard).handle(try context.decode(&reader), context)
        case .shareFetch: ShareFetchHandler(shard: shard).handle(try context.decode(&reader), context)
        case .shareAcknowledge: ShareAcknowledgeHandler(shard: shard).handle(try context.decode(&reader), context)
        case .listOffsets: try context.pass(&reader, to: ListOffsetsHandler(shard: shard).handle)
        case .metadata: MetadataHandler(shard: shard).handle(try context.decode(&reader), context)
        case .offsetCommit: try context.pass(&reader, to: OffsetCommitHandler(shard: shard).handle)
        case .offsetFetch: try context.pass(&reader, to: OffsetFetchHandler(shard: shard).handle)
        case .findCoordinator: try context.pass(&reader, to: FindCoordinatorHandler(shard: shard).handle)
        case .joinGroup: try context.pass(&reader, to: JoinGroupHandler(shard: shard).handle)
        case .heartbeat: try context.pass(&reader, to: HeartbeatHandler(shard: shard).handle)
        case .leaveGroup: try context.pass(&reader, to: LeaveGroupHandler(shard: shard).handle)
        case .syncGroup: try context.pass(&reader, to: SyncGroupHandler(shard: shard).handle)
        case .saslHandshake: try context.pass(&reader, to: LoginHandler(shard: shard).saslHandshake)
        case .saslAuthenticate: try context.pass(&reader, to: LoginHandler(shard: shard).saslAuthenticate)
        case .apiVersions: try context.pass(&reader, to: ApiVersionsHandler(shard: shard).handle)
        case .initProducerId: try context.pass(&reader, to: InitProducerIDHandler(shard: shard).handle)
        case .addPartitionsToTxn: try context.pass(&reader, to: AddPartitionsToTxnHandler(shard: shard).handle)
        case .addOffsetsToTxn: try context.pass(&reader, to: AddOffsetsToTxnHandler(shard: shard).handle)
        case .endTxn: try context.pass(&reader, to: EndTxnHandler(shard: shard).handle)
        case .offsetForLeaderEpoch: try context.pass(&reader, to: OffsetForLeaderEpochHandler(shard: shard).handle)
        case .txnOffsetCommit: try context.pass(&reader, to: TxnOffsetCommitHandler(shard: shard).handle)
        case .consumerGroupHeartbeat:
            try context.pass(&reader, to: GroupHeartbeatHandler(shard: shard).consumerGroupHeartbeat)
        case .shareGroupHeartbeat:
            try context.pass(&reader, to: GroupHeartbeatHandler(shard: shard).shareGroupHeartbeat)
        case .getTelemetrySubscriptions:
            try context.pass(&reader, to: TelemetryHandler(shard: shard).getTelemetrySubscriptions)
        case .pushTelemetry: try context.pass(&reader, to: TelemetryHandler(shard: shard).pushTelemetry)
        // No record passes through the other APIs, so they are in a module that is built without optimisation.
        default: try kafka.administration(shard, context, &reader)
        }
    }
}

extension RequestContext {
    /// Decodes a request, removes the entries that the client is not authorized for, and calls the handler.
    package func pass<Request: GuardedRequest>(
        _ reader: inout ByteReader, to handle: (Request, RequestContext) -> Void
    ) throws(DecodeError) {
        var request: Request = try decode(&reader)
        if act?.isRefused(self, on: connection.shard) == true {
            var context = self
            context.act = nil
            return context.respond(request.refusal(.notEnoughReplicas, version: version))
        }
        guard let gate = gate(on: connection.shard) else { return handle(request, self) }
        let passage = request.pass(gate, version: version)
        gate.tell()
        var context = self
        switch passage {
        case .granted: handle(request, context)
        case .refused(let code):
            context.act = nil
            context.respond(request.refusal(code, version: version))
        case .partly(let refused, isOver: true):
            context.act = nil
            context.respond(refused)
        case .partly(let refused, isOver: false):
            act?.note(request, in: connection.shard.image)
            context.refused = RefusedEntries(refused)
            handle(request, context)
        }
    }

    /// Reads the fields of a request. Bytes behind the last field are ignored, as Kafka does: librdkafka 2 asks for all
    /// topics with a null array of four bytes where the flexible versions of Metadata have one.
    fileprivate func decode<Request: ProtocolRequest>(_ reader: inout ByteReader) throws(DecodeError) -> Request {
        let request = try Request(decoding: &reader, version: version)
        act?.note(request, in: connection.shard.image)
        return request
    }
}
