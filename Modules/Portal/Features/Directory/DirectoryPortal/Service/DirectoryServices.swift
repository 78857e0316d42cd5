// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import ServiceSettings
internal import Settings

struct DirectoryServices: FeatureServices {
    let directory: DirectoryService

    static func check(_ settings: BrokerSettings) throws {
        if let path = settings[.portalSCIMTokenFile] { _ = try TokenFile(path: path) }
    }

    init(core: SelfService) throws { directory = try DirectoryService(core: core) }
}

extension SelfService {
    var directory: DirectoryService { self[DirectoryServices.self].directory }
}
