// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The list of all commands, for decoding them by name.
public enum ControllerCommands {
    public static let all: [any ControllerCommand.Type] = [
        AllocateProducerIDs.self, AlterAccessEntries.self, AlterClientQuotas.self, AlterConfigs.self,
        AlterPartitionReassignments.self, AlterPartitions.self, AlterPolicies.self, AlterRoles.self,
        AlterScramCredentials.self, AlterTopics.self, BalanceStep.self, BrokerHeartbeat.self, CommitTier.self,
        ConfirmStoreUse.self,
        CreatePartitions.self,
        CreateTopics.self, DeleteTopics.self, DescribeSettings.self, DrainBroker.self, ElectLeaders.self,
        EnsureInternalTopic.self, FenceBrokers.self, RaiseInternalReplication.self, RebalanceLeaders.self,
        RegisterBroker.self, RemoveTiers.self, RemoveTopics.self, ReplaceConfigs.self, ReportLoss.self,
        RestoreCluster.self, RestoreTopic.self, RotateScramCredential.self, RotateStoreToken.self,
        TestPolicies.self, UnregisterBroker.self, UpdateFeatures.self,
        AlterLink.self, AnnounceCopies.self, NoteCopiedItems.self, RaiseGenerations.self, ReportMirrors.self,
        StartMirrors.self, NoteContinuity.self, AcceptMirrorGaps.self,
        Supersede.self, TakeOver.self,
        LowerSecurity.self, RevokeCertificates.self, AlterIdentities.self, ExpireAccessEntries.self,
        OrderErasure.self, ReportErasure.self,
    ]
}
