// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import KafkaRouting
internal import Primitives
internal import Synchronization
internal import Transport

/// The transport over Kafka's port. It needs no lanes, because the pool gives each request an idle connection.
final class KafkaPort: BrokerTransport {
    typealias Fault = RemoteFault

    private let brokers: RemoteBrokers
    private let isClosed = Atomic(false)

    init(_ brokers: RemoteBrokers) { self.brokers = brokers }

    deinit { close() }

    var loop: ShardLoop { brokers.loop }

    func close() {
        guard !isClosed.exchange(true, ordering: .relaxed) else { return }
        loop.execute { [brokers] in brokers.close() }
    }

    func connect(to address: NetworkAddress, until deadline: Instant) async throws(RemoteFault) {
        try await withConnection(to: address, until: deadline) { _, reply in reply(.success(())) }
    }

    func send<Request: ProtocolRequest>(
        to address: NetworkAddress, _: Lane, versions: ClosedRange<Int16>, until deadline: Instant,
        _ make: @escaping @Sendable (_ version: Int16) -> Request
    ) async throws(RemoteFault) -> Request.Response {
        try await withConnection(to: address, until: deadline) {
            $0.send(versions: versions, until: deadline, make, then: $1)
        }
    }

    /// Runs `work` on the loop, and waits for its reply or for the task's cancellation.
    func withConnection<Value: Sendable>(
        to address: NetworkAddress, until deadline: Instant,
        _ work: @escaping @Sendable (RemoteConnection, @escaping RemoteConnection.Reply<Value>) -> Void
    ) async throws(RemoteFault) -> Value {
        guard !isClosed.load(ordering: .relaxed), !Task.isCancelled else { throw .closed }
        // A stream also ends when the task is cancelled.
        let (replies, sink) = AsyncStream.makeStream(of: Result<Value, RemoteFault>.self)
        loop.execute { [brokers] in
            brokers.connection(at: address, until: deadline) { result in
                switch result {
                case .success(let connection): work(connection) { sink.yield($0) }
                case .failure(let fault): sink.yield(.failure(fault))
                }
            }
        }
        for await reply in replies { return try withExtendedLifetime(self) { reply }.get() }
        throw .closed
    }
}
