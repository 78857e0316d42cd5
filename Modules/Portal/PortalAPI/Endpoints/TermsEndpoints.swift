// SPDX-License-Identifier: Apache-2.0

package enum TermsEndpoints {
    package static let terms = Endpoint<NoContent, TermsView>(
        .get, "products/{product}/terms", "What a product promises, its breaches and its pending changes", .account)
    package static let history = Endpoint<NoContent, List<TermsEntryView>>(
        .get, "products/{product}/history", "The versions of a product's terms and what led to them", .account,
        query: .paging)
    package static let accept = Endpoint<Decision, TermsView>(
        .post(retry: .resumed), "products/{product}/terms",
        "Make what is in force the terms; the product's owner may, too", .admin)
    package static let announce = Endpoint<ChangeAnnouncement, AnnouncedChange>(
        .post(retry: .resumed), "products/{product}/changes/{change}/announce",
        "Tell the readers of a proposed change; the product's owner may, too", .admin)
    package static let withdraw = Endpoint<NoContent, NoContent>(
        .delete, "products/{product}/changes/{change}",
        "Withdraw a change; its author and the product's owner may, too", .admin)
    package static let losingApplications = Endpoint<NoContent, List<DependantView>>(
        .get, "topics/{topic}/owner/applications", "The applications that lose a topic if another tenant gets it",
        .platformAdmin, query: [.environment] + .paging)
    package static let moveProduct = Endpoint<Adoption, Moved>(
        .put, "products/{product}/owner", "Give a product to another tenant, with its topics and readers",
        .platformAdmin)
    package static let moveApplication = Endpoint<Adoption, Moved>(
        .put, "applications/{application}/owner", "Give another tenant the successor of an application", .platformAdmin,
        query: [.environment])
    package static let moveUseCase = Endpoint<Adoption, Moved>(
        .put, "use-cases/{name}/owner", "Give a use case to another tenant", .platformAdmin)
}
