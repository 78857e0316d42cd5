// SPDX-License-Identifier: Apache-2.0

internal import RowStore
package import Tenancy

extension HomeService {
    /// How many requests the account has to decide, and which of `kinds` have a row. Each kind costs one index look-up.
    package func menuFacts(of account: Account, kinds: Set<String>) async throws
        -> (waitingCount: Int, storedKinds: Set<String>)
    {
        try await store.read { rows in
            (try rows.accounts.overview(for: account).toDecide.count, try kinds.filter(rows.rows.has))
        }
    }
}
