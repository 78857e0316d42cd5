// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// What the connections of one portal share.
struct PostgresServices: FeatureServices {
    init(core: SelfService) {}
}
