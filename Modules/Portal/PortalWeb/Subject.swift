// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
package import PortalService

/// One thing that the portal is about, such as topics or the ledger, with all that it adds to a running portal.
///
/// A subject of the core has a folder of the same name in `PortalService/Subjects` for its service and jobs, and one in
/// `PortalWeb/Subjects` for its routes and pages. Its bodies are in `PortalAPI`. A `Feature` has its own modules.
/// - SeeAlso: docs/contributing/how-to-add.md
package struct Subject: Sendable {
    /// In the order of the OpenAPI document.
    static let core: [Subject] = [
        HomeSubject.definition, AccountsSubject.definition, TenantsSubject.definition, NoticesSubject.definition,
        WebhooksSubject.definition, ApplicationsSubject.definition, IdentitiesSubject.definition,
        TopicsSubject.definition, TierSubject.definition,
        RegionsSubject.definition, ResidencySubject.definition, ErasureSubject.definition, PrivacySubject.definition,
        RecordsSubject.definition, LakeSubject.definition, SQLSubject.definition, SinksSubject.definition,
        DerivedSubject.definition, GroupsSubject.definition, SchemasSubject.definition,
        RequestsSubject.definition, UsageSubject.definition,
        LedgerSubject.definition, LineageSubject.definition, RetirementSubject.definition,
        CompletenessSubject.definition, ProductsSubject.definition, ContractsSubject.definition,
        PatternsSubject.definition, SearchSubject.definition, TermsSubject.definition, TeamTokensSubject.definition,
        PlatformSubject.definition, ClusterSubject.definition, ClientsSubject.definition,
    ]

    var api: (any SubjectAPI.Type)?
    var pages: any SubjectPages.Type
    /// What its pages show, unless that is made of shared views. The tests keep a snapshot of each example.
    var contents: [any PageContent.Type] = []
    /// Its other templates: those that pages include by name, and example programs.
    var templates: [Template] = []
    /// Its own rules of style, which follow the shared ones in the one style sheet.
    var styles: [[UInt8]] = []
    /// Its own scripts, which follow the shared one in the one file. Each runs on every page, in a block of its own.
    var scripts: [[UInt8]] = []
    package var jobs: [Job] = []
    /// The rows that describe something in a cluster. A job applies those that are left pending.
    package var provisionedRows: [any Provisionable.Type] = []
    /// The members by which it looks rows up. A lookup by any other member scans all rows of the kind.
    /// `"tenant,state"` is one index, for lookups by both members.
    package var indexedMembers: [String] = []
    /// The members for full-text search, by the kind of row. Matches in the first member rank first.
    package var searchedMembers: [String: [String]] = [:]

    // A feature's subject adds the following to the core's lists.

    /// The pages of the subject that it follows in the routes, the OpenAPI document and the styles; nil for the end.
    var after: (any SubjectPages.Type)?
    var menu: [MenuEntry] = []
    /// What the help page lists for it.
    var errands: [Errand] = []
    /// What its pages say after a form was submitted.
    var confirmations: [PageNotice] = []
    /// The routes that a team's token may call. `APIOperation.forTeamTokens` says what must not be among them.
    var forTeamTokens: [APIOperation] = []
    package var standardAPIs: [any StandardAPI.Type] = []

    package init(
        api: (any SubjectAPI.Type)? = nil, pages: any SubjectPages.Type, contents: [any PageContent.Type] = [],
        templates: [Template] = [], styles: [[UInt8]] = [], scripts: [[UInt8]] = [], jobs: [Job] = [],
        provisionedRows: [any Provisionable.Type] = [], indexedMembers: [String] = [],
        searchedMembers: [String: [String]] = [:], after: Subject? = nil, menu: [MenuEntry] = [],
        errands: [Errand] = [], confirmations: [PageNotice] = [], forTeamTokens: [APIOperation] = []
    ) {
        self.api = api
        self.pages = pages
        self.contents = contents
        self.templates = templates
        self.styles = styles
        self.scripts = scripts
        self.jobs = jobs
        self.provisionedRows = provisionedRows
        self.indexedMembers = indexedMembers
        self.searchedMembers = searchedMembers
        self.after = after?.pages
        self.menu = menu
        self.errands = errands
        self.confirmations = confirmations
        self.forTeamTokens = forTeamTokens
    }
}
