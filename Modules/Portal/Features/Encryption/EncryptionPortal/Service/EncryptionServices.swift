// SPDX-License-Identifier: Apache-2.0

internal import PortalService

struct EncryptionServices: FeatureServices {
    let keys: TeamKeyService
    let fields: EncryptionService

    init(core: SelfService) {
        keys = TeamKeyService(context: core.context)
        fields = EncryptionService(context: core.context, schemaService: core.schemas, topicService: core.topics)
    }
}

extension SelfService {
    var teamKeys: TeamKeyService { self[EncryptionServices.self].keys }
    var encryption: EncryptionService { self[EncryptionServices.self].fields }
}
