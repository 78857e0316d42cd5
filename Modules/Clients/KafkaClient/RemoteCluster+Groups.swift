// SPDX-License-Identifier: Apache-2.0

public import KafkaProtocol
internal import KafkaRouting
internal import Primitives
internal import Synchronization

extension RemoteCluster {
    /// The most coordinators that are remembered. All are forgotten when there are more.
    private static let coordinatorCountMax = 100_000

    /// Sends a request to the coordinator of `group`. If that has moved, it finds the new one and sends once more.
    ///
    /// - Precondition: Every one of `versions` has the fields that `request` sets.
    public func send<Request: ProtocolRequest>(
        _ request: Request, toCoordinatorOf group: String, versions: ClosedRange<Int16> = Request.validVersions,
        withinMilliseconds milliseconds: Int64 = millisecondsDefault
    ) async throws(RemoteFault) -> Request.Response {
        var mayRepeat = true
        while true {
            var coordinator = coordinators.withLock { $0.removeValue(forKey: group) }
            if coordinator == nil {
                coordinator = try await client.broker(
                    for: .groupCoordinator(group), until: client.time(after: milliseconds))
            }
            let response = try await send(
                request, to: coordinator, versions: versions, withinMilliseconds: milliseconds)
            guard response.firstErrorCode == ErrorCode.notCoordinator.rawValue else {
                coordinators.withLock { known in
                    if known.count >= Self.coordinatorCountMax { known = [:] }
                    known[group] = coordinator
                }
                return response
            }
            guard exchange(&mayRepeat, with: false) else { return response }
        }
    }
}
