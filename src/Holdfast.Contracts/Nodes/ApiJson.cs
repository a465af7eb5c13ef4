using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Json;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Contracts.Nodes;

/// <summary>The node API's messages as JSON, for both of its ends.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters =
    [
        typeof(NodeNameConverter), typeof(RoleNameConverter), typeof(ResourceNameConverter), typeof(EpochConverter), typeof(PropertyValueConverter),
        typeof(CamelCaseEnum<DiskHealth>), typeof(CamelCaseEnum<ReplicaState>),
        typeof(CamelCaseEnum<ResyncPauseCause>),
        typeof(CamelCaseEnum<DrbdLink>), typeof(CamelCaseEnum<DrbdDisk>),
        typeof(CamelCaseEnum<Volumes.VolumeState>), typeof(CamelCaseEnum<Volumes.VolumeMountState>),
        typeof(CamelCaseEnum<PlacementPhase>), typeof(CamelCaseEnum<Cluster.Migration.MigrationStage>), typeof(CamelCaseEnum<DesiredState>), typeof(CamelCaseEnum<ChangeKind>), typeof(CamelCaseEnum<NodeKind>), typeof(CamelCaseEnum<NodeIntent>), typeof(CamelCaseEnum<AccessLevel>), typeof(CamelCaseEnum<FindingLevel>), typeof(CamelCaseEnum<JobState>), typeof(CamelCaseEnum<JobStatus>), typeof(CamelCaseEnum<RunStatus>), typeof(CamelCaseEnum<LookKind>), typeof(CamelCaseEnum<SnapshotAct>), typeof(CamelCaseEnum<VaultAct>), typeof(CamelCaseEnum<VaultWorkKind>), typeof(CamelCaseEnum<SharedVolumePlace>),
    ])]
[JsonSerializable(typeof(ApiProblem))]
[JsonSerializable(typeof(AgentInfo))]
[JsonSerializable(typeof(Logs.LogPage))]
[JsonSerializable(typeof(Logs.SavedSupportBundle))]
[JsonSerializable(typeof(CreateClusterRequest))]
[JsonSerializable(typeof(JoinRequest))]
[JsonSerializable(typeof(RenewExpiredRequest))]
[JsonSerializable(typeof(ProgressLine))]
[JsonSerializable(typeof(TokenRequest))]
[JsonSerializable(typeof(TokenResponse))]
[JsonSerializable(typeof(IReadOnlyList<JoinTokenInfo>))]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(IReadOnlyList<NodeStatus>))]
[JsonSerializable(typeof(IReadOnlyList<RoleSummary>))]
[JsonSerializable(typeof(RoleDetail))]
[JsonSerializable(typeof(RoleExplain))]
[JsonSerializable(typeof(IReadOnlyList<Standby>))]
[JsonSerializable(typeof(FeedUpdate))]
[JsonSerializable(typeof(IReadOnlyList<RoleDeclaration>))]
[JsonSerializable(typeof(IReadOnlyList<RoleSuccessor>))]
[JsonSerializable(typeof(ServiceRequest))]
[JsonSerializable(typeof(ServiceInspection))]
[JsonSerializable(typeof(MoveRequest))]
[JsonSerializable(typeof(AcceptDataRequest))]
[JsonSerializable(typeof(Cluster.Settings.RecoveryFork))]
[JsonSerializable(typeof(DisasterRecovery.RecordedFork))]
[JsonSerializable(typeof(Vms.VmStatus))]
[JsonSerializable(typeof(Vms.VmResizeRequest))]
[JsonSerializable(typeof(MaintenanceRequest))]
[JsonSerializable(typeof(WhatIfAnswer))]
[JsonSerializable(typeof(RebootAnswer))]
[JsonSerializable(typeof(VotersRequest))]
[JsonSerializable(typeof(QuorumStatus))]
[JsonSerializable(typeof(DoctorReport))]
[JsonSerializable(typeof(RehearsalAnswer))]
[JsonSerializable(typeof(IReadOnlyList<Finding>))]
[JsonSerializable(typeof(GrantRequest))]
[JsonSerializable(typeof(IReadOnlyList<GrantInfo>))]
[JsonSerializable(typeof(IReadOnlyList<AuditEntry>))]
[JsonSerializable(typeof(IReadOnlyList<FailureOutlook>))]
[JsonSerializable(typeof(ApplyResponse))]
[JsonSerializable(typeof(Databases.DatabaseChange))]
[JsonSerializable(typeof(MoveStoreRequest))]
[JsonSerializable(typeof(RestoreRequest))]
[JsonSerializable(typeof(RestoreResponse))]
[JsonSerializable(typeof(UpgradeStatus))]
[JsonSerializable(typeof(AuthorityStatus))]
[JsonSerializable(typeof(IReadOnlyList<JobInfo>))]
[JsonSerializable(typeof(JobDetail))]
[JsonSerializable(typeof(JobPauseRequest))]
[JsonSerializable(typeof(JobRunAnswer))]
[JsonSerializable(typeof(JobCalendar))]
[JsonSerializable(typeof(IReadOnlyList<SchedulerInfo>))]
[JsonSerializable(typeof(SchedulerStopRequest))]
[JsonSerializable(typeof(IReadOnlyList<CalendarInfo>))]
[JsonSerializable(typeof(IReadOnlyList<DocumentInfo>))]
[JsonSerializable(typeof(DocumentPut))]
[JsonSerializable(typeof(DocumentAudit))]
[JsonSerializable(typeof(DocumentRevision))]
[JsonSerializable(typeof(ManagementSecret))]
[JsonSerializable(typeof(IReadOnlyList<SharedVolumeInfo>))]
[JsonSerializable(typeof(LockGrant))]
[JsonSerializable(typeof(LockOwnerState))]
[JsonSerializable(typeof(ReplicatedDiskList))]
[JsonSerializable(typeof(DiskCreateRequest))]
[JsonSerializable(typeof(DiskReplaceRequest))]
[JsonSerializable(typeof(DiskCopyRequest))]
[JsonSerializable(typeof(DiskRateRequest))]
[JsonSerializable(typeof(DiskScheduleRequest))]
[JsonSerializable(typeof(Volumes.ClusterVolumeList))]
[JsonSerializable(typeof(Volumes.VolumeCreateRequest))]
[JsonSerializable(typeof(Volumes.VolumeCreation))]
[JsonSerializable(typeof(Volumes.VolumeMaintenance))]
[JsonSerializable(typeof(LookRequest))]
[JsonSerializable(typeof(SnapshotActRequest))]
[JsonSerializable(typeof(VaultActRequest))]
[JsonSerializable(typeof(VaultLogin))]
[JsonSerializable(typeof(SealPasswordRequest))]
[JsonSerializable(typeof(SealedPasswordRequest))]
[JsonSerializable(typeof(SealedPasswordUsers))]
[JsonSerializable(typeof(VaultAccessRequest))]
[JsonSerializable(typeof(VaultAccessInfo))]
[JsonSerializable(typeof(DirectoryListing))]
[JsonSerializable(typeof(IReadOnlyList<RunningDatabase>))]
[JsonSerializable(typeof(VaultLoginPut))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, VaultLogin>))]
[JsonSerializable(typeof(DumpRequest))]
[JsonSerializable(typeof(IReadOnlyList<ResourceTypeInfo>))]
[JsonSerializable(typeof(NodeTestAnswer))]
[JsonSerializable(typeof(NodeSettings))]
[JsonSerializable(typeof(NodeSettingsAnswer))]
[JsonSerializable(typeof(JsonElement))]
[JsonSerializable(typeof(Done))]
[JsonSerializable(typeof(ClusterEvent))]
[JsonSerializable(typeof(IReadOnlyList<ClusterEvent>))]
[JsonSerializable(typeof(JournalPage))]
[JsonSerializable(typeof(RoleRecovery))]
[JsonSerializable(typeof(Policies.PolicyClaims))]
public sealed partial class ApiJson : JsonSerializerContext;
