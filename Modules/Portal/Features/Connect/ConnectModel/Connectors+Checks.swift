// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

// Debezium stays RUNNING while it cannot reach its database. Only a validation, which connects, reveals that.
extension Connectors {
    /// The Debezium sources that have run for `seconds`, or that run although their last check has failed.
    public func sourcesToCheck(on worker: ConnectWorker, runningFor seconds: Int64, at now: Timestamp) throws
        -> [Connector]
    {
        guard try status(of: worker).state == .running else { return [] }
        return try list(of: worker.tenant, in: worker.environment).filter { source in
            guard source.isDebeziumSource, !source.isBusy(at: now), let status = try status(of: source) else {
                return false
            }
            return status.state == .running && (status.checkError != nil || status.hasLasted(seconds: seconds, at: now))
        }
    }
}

extension Connectors<Draft> {
    private static var checkErrorLengthMax: Int { 500 }

    /// Stores the outcome of a validation, unless the source was saved or deleted meanwhile.
    ///
    /// - Parameter checkError: Without secrets; nil if the validation has passed.
    public mutating func record(checkError: String?, of source: Connector) throws {
        let error = checkError.map { String($0.unicodeScalars.prefix(Self.checkErrorLengthMax)) }
        guard let present = try find(Connector.self, source.id), present.changedAt == source.changedAt,
            !present.isBusy(at: now), var status = try status(of: source), status.checkError != error
        else { return }
        status.checkError = error
        put(status)
        try tell(of: status)
    }
}

extension ConnectorStatus {
    /// A sentence without its subject; nil unless it runs and its last check has failed.
    var checkWarning: String? {
        guard state == .running, let checkError else { return nil }
        return "may copy nothing, because the worker's check of its settings and database fails: \(checkError)"
    }
}
