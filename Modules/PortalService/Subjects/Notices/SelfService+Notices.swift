// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Tenancy

extension SelfService {
    /// The account's conditions and then its news, each with the newest first.
    package func notices(for account: Account) async throws -> [Notice] {
        try await store.read { try $0.notices(for: account, at: .now) }
    }
}
