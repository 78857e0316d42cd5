// SPDX-License-Identifier: Apache-2.0

internal import EncryptionModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb

struct EncryptionAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(EncryptionEndpoints.keys) { call in
            let keys = try await service.teamKeys.keys(
                of: call.path("tenant"), in: call.query(.environment), for: call.account)
            return OK(List(try call.page(of: keys)) { $0 })
        }
        .offered(on: EncryptionPath.keys(of: ":team"), by: "encryption keys")
        Route(EncryptionEndpoints.registerKey) { call, key in
            Created(
                try await service.teamKeys.register(
                    key, of: call.path("tenant"), in: call.query(.environment), by: call.account))
        }
        .offered(on: EncryptionPath.keys(of: ":team"), by: "encryption register-key")
        Route(EncryptionEndpoints.encryption) { call in
            OK(
                try await service.encryption.encryption(
                    of: call.path("topic"), in: call.query(.environment), for: call.account))
        }
        .offered(on: EncryptionPath.fields(of: ":topic"), by: "encryption show")
        Route(EncryptionEndpoints.check) { call, wish in
            OK(
                try await service.encryption.check(
                    wish, for: call.path("topic"), in: call.query(.environment), by: call.account))
        }
        .offered(on: EncryptionPath.fields(of: ":topic"), by: "encryption set")
        Route(EncryptionEndpoints.encrypt) { call, wish in
            OK(
                try await service.encryption.encrypt(
                    wish, of: call.path("topic"), in: call.query(.environment), by: call.account))
        }
        .offered(on: EncryptionPath.fields(of: ":topic"), by: "encryption set")
    }
}
