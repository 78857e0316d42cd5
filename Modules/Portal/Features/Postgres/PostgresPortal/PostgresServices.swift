// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Transport

/// What the connections of one portal share.
struct PostgresServices: FeatureServices {
    let port = SQLPort()

    init(core: SelfService) {}

    func listen(on host: String, tls: TLSContext?, core: SelfService) async throws -> (any FeatureListener)? {
        try await port.open(on: host, tls: tls, core: core)
    }
}
