// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalService
internal import Tenancy

struct CommunityServices: FeatureServices {
    static let searchSources: [SearchSource.Factory] = [PostSearch.posts, PostSearch.replies]

    let usageRowKinds = [Goal.kind]

    let adoption: AdoptionService
    let community: CommunityService
    let useCases: UseCaseService

    init(core: SelfService) {
        let context = core.context
        adoption = AdoptionService(context: context, usageService: core.usage, memory: AdoptionMemory())
        useCases = UseCaseService(context: context, adoptionService: adoption, usageService: core.usage)
        community = CommunityService(
            context: context, patternService: core.patterns, postings: UseLimit(perSecond: 0.5, burst: 200))
    }
}

extension SelfService {
    var adoption: AdoptionService { self[CommunityServices.self].adoption }
    var community: CommunityService { self[CommunityServices.self].community }
    var useCases: UseCaseService { self[CommunityServices.self].useCases }
}
