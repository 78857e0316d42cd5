// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import DuckDBProcess
internal import LakeFiles
internal import MyelinClient
internal import ObjectStorage
internal import Tenancy
internal import WireProtocol

/// Why a derived topic does not continue.
struct DerivedTrouble: Error, Equatable, CustomStringConvertible {
    enum Kind {
        /// One more attempt often succeeds, so the team is told only when it has lasted.
        case fault
        /// It ends by itself.
        case hold
        /// Somebody has to act outside the query.
        case obstacle
        /// The query cannot run as it is, and each attempt is costly.
        case query
    }

    let kind: Kind
    /// Sentences for the team, without any value of a record.
    let cause: String

    init(_ kind: Kind, _ cause: String) {
        self.kind = kind
        self.cause = cause
    }

    var description: String { cause }
    var state: DerivedState { kind == .fault || kind == .hold ? .held : .stopped }

    static func lostOffsets(of derived: DerivedTopic) -> Self {
        Self(
            .obstacle,
            "The offsets of group \(derived.group) have expired or were lost. Replay the derived topic from a time of "
                + "your choice, or reset the group's offsets.")
    }
}

extension DerivedTrouble {
    init(_ error: any Error) {
        switch error {
        case let trouble as DerivedTrouble: self = trouble
        case let hold as DerivedHold: self.init(.hold, hold.reason)
        case DuckDBFault.notInstalled: self.init(.obstacle, TablePause(error).reason)
        case is DuckDBFault, DerivedRefusal.unavailable, DerivationFault.duckDB:
            self.init(.fault, "DuckDB cannot run the query. The lake worker's log says why.")
        case let refusal as DerivedRefusal: self.init(.query, "The lake worker refuses the query: \(refusal)")
        case DerivationFault.maskedColumns: self.init(.obstacle, "\(error)")
        case let fault as DerivationFault: self.init(fault.mayPass ? .fault : .query, "\(fault)")
        case let fault as GroupStoreFault:
            self.init(.fault, "The lake worker cannot keep the groups on its disk: \(fault).")
        case is GroupTable.SliceTooLarge: self.init(.fault, "The states of a slice's groups do not fit into memory.")
        case is ObjectStoreFault, is DamagedFileFault:
            self.init(.fault, "A lookup table cannot be read. \(TablePause(error).reason)")
        case let error as ClientError: self.init(.fault, Self.cause(of: error))
        case is RPCError: self.init(.fault, Self.outage)
        default: self.init(.fault, TablePause(error).reason)
        }
    }

    private static let outage = "The lake worker cannot reach the brokers."

    private static func cause(of error: ClientError) -> String {
        switch error.reason {
        case .refused("INVALID_RECORD"), .refused("INVALID_TIMESTAMP"):
            "The brokers refuse a record for \(error.message). Check that topic's cleanup policy, which may need a "
                + "key, its schema rules and its limits for timestamps."
        case .refused: "The brokers refuse a request about \(error)"
        case .damaged: "The input is damaged: \(error.message)."
        case .rpc(.unauthorized), .rpc(.refused): "The brokers refuse the SCRAM-SHA-512 login of its application."
        default: outage
        }
    }
}
