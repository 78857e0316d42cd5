// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension RowMigration {
    static let connect = [
        RowMigration(7, "delete the Connect workers of deleted teams", of: ConnectWorker.self, oneAtATime: true) {
            if try $1.find(Tenant.self, $0.tenant) == nil { try $1.connectors.deleteWorkers(of: $0.tenant) }
        }
    ]
}
