// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser

/// The top-level commands of this module, by subject. `MyelinCommand` lists them beside those of the features.
package enum CoreCommands {
    package typealias Commands = [any ParsableCommand.Type]

    package static let cluster: Commands = [
        ClusterCommand.self, PartitionCommand.self, ConfigCommand.self, DoctorCommand.self, BenchCommand.self,
        DeployCommand.self, EraseCommand.self, SupportBundleCommand.self,
    ]
    package static let topics: Commands = [
        TopicCommand.self, GroupCommand.self, ClientCommand.self, TransactionCommand.self, DeadLetterCommand.self,
    ]
    package static let registry: Commands = [SchemaCommand.self]
    package static let lake: Commands = [TableCommand.self, SQLCommand.self, DerivedCommand.self]
    package static let recovery: Commands = [TierCommand.self, LinkCommand.self]
    package static let security: Commands = [
        AccessCommand.self, UserCommand.self, RoleCommand.self, CertsCommand.self, AuditCommand.self,
        PrivacyCommand.self, SinkCommand.self,
    ]
    package static let selfService: Commands = [
        PortalGroup.self, TenantCommand.self, ApplicationCommand.self, FlinkCommand.self, RequestCommand.self,
        QuotaCommand.self, RecordCommand.self, NoticeCommand.self, WebhookCommand.self,
    ]
    package static let gitOps: Commands = [PlanCommand.self, ApplyCommand.self, ExportCommand.self]
    package static let governance: Commands = [
        PolicyCommand.self, LineageCommand.self, CompletenessCommand.self, ObjectiveCommand.self, RisksCommand.self,
        RankingCommand.self, IdleCommand.self, RetireCommand.self,
    ]
    package static let chargeback: Commands = [
        UsageCommand.self, StatementCommand.self, PriceCommand.self, BudgetCommand.self, CostCentreCommand.self,
    ]
    package static let products: Commands = [ProductCommand.self]
    package static let patterns: Commands = [PatternCommand.self]
    package static let search: Commands = [SearchCommand.self]
    package static let other: Commands = [VersionCommand.self, KubernetesCommand.self]
}
