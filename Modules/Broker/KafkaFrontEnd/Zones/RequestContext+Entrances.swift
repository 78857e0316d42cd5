// SPDX-License-Identifier: Apache-2.0

internal import Shard

extension RequestContext {
    /// Nil unless the client id names a zone.
    var entrances: Entrances? { zone.map { Entrances(to: $0, on: connection.shard) } }
}
