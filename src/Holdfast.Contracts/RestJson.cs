using System.Text.Json.Serialization;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Status;
using Holdfast.Contracts.Users;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Contracts;

/// <summary>The messages of the management service that use the default JSON options.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters = [
        typeof(CamelCaseEnum<AccessLevel>),
        typeof(CamelCaseEnum<ApprovalState>),
        typeof(CamelCaseEnum<PolicyStatus>),
        typeof(CamelCaseEnum<RunStatus>),
        typeof(CamelCaseEnum<VaultStatus>),
    ]
)]
[JsonSerializable(typeof(Page<OperationRow>))]
[JsonSerializable(typeof(Page<EventRow>))]
[JsonSerializable(typeof(Page<AuditRow>))]
[JsonSerializable(typeof(Page<PlacementRow>))]
[JsonSerializable(typeof(Page<SnapshotRow>))]
[JsonSerializable(typeof(Page<AlertRow>))]
[JsonSerializable(typeof(OperationRow))]
[JsonSerializable(typeof(EventRow))]
[JsonSerializable(typeof(AlertRow))]
[JsonSerializable(typeof(ChartAnswer))]
[JsonSerializable(typeof(HistoryStatus))]
[JsonSerializable(typeof(HistoryMoveRequest))]
[JsonSerializable(typeof(HistoryLocation))]
[JsonSerializable(typeof(HistoryFile))]
[JsonSerializable(typeof(HistoryFileRange))]
[JsonSerializable(typeof(HistoryLogin))]
[JsonSerializable(typeof(IReadOnlyList<MachineInfo>))]
[JsonSerializable(typeof(MachineDetail))]
[JsonSerializable(typeof(IReadOnlyList<PolicyStatusInfo>))]
[JsonSerializable(typeof(IReadOnlyList<VaultInfo>))]
[JsonSerializable(typeof(VaultPut))]
[JsonSerializable(typeof(RecoverySheet))]
[JsonSerializable(typeof(SheetConfirmation))]
[JsonSerializable(typeof(StoredVaults))]
[JsonSerializable(typeof(IReadOnlyList<SnapshotFile>))]
[JsonSerializable(typeof(RestoreSourceList))]
[JsonSerializable(typeof(RestoreAsked))]
[JsonSerializable(typeof(RestoreAnswer))]
[JsonSerializable(typeof(IReadOnlyList<DatabaseInVault>))]
[JsonSerializable(typeof(IReadOnlyList<FoundFile>))]
[JsonSerializable(typeof(FileSearchPage))]
[JsonSerializable(typeof(BackupCalendar))]
[JsonSerializable(typeof(IReadOnlyList<Reports.VaultCapacity>))]
[JsonSerializable(typeof(IReadOnlyList<DifferentFile>))]
[JsonSerializable(typeof(VaultFigures))]
[JsonSerializable(typeof(TagsAsked))]
[JsonSerializable(typeof(SnapshotDone))]
[JsonSerializable(typeof(IReadOnlyList<VaultKey>))]
[JsonSerializable(typeof(KeyAsked))]
[JsonSerializable(typeof(CreateAsked))]
[JsonSerializable(typeof(UnlockAsked))]
[JsonSerializable(typeof(CheckAsked))]
[JsonSerializable(typeof(VerifyRequest))]
[JsonSerializable(typeof(PruneAsked))]
[JsonSerializable(typeof(ForgetAsked))]
[JsonSerializable(typeof(CopyAsked))]
[JsonSerializable(typeof(SeedAsked))]
[JsonSerializable(typeof(RepairAsked))]
[JsonSerializable(typeof(VaultWorkAnswer))]
[JsonSerializable(typeof(SignIn))]
[JsonSerializable(typeof(SessionInfo))]
[JsonSerializable(typeof(IReadOnlyList<PersonInfo>))]
[JsonSerializable(typeof(PersonPut))]
[JsonSerializable(typeof(PersonDone))]
[JsonSerializable(typeof(TokenAsked))]
[JsonSerializable(typeof(TokenTransfer))]
[JsonSerializable(typeof(TokenMade))]
[JsonSerializable(typeof(IReadOnlyList<TokenInfo>))]
[JsonSerializable(typeof(Overview))]
[JsonSerializable(typeof(PolicyRunResult))]
[JsonSerializable(typeof(StatusSummary))]
[JsonSerializable(typeof(ServiceInfo))]
[JsonSerializable(typeof(ApprovalAsked))]
[JsonSerializable(typeof(ApprovalDone))]
[JsonSerializable(typeof(ApprovalDetail))]
[JsonSerializable(typeof(IReadOnlyList<ApprovalInfo>))]
[JsonSerializable(typeof(IReadOnlyList<ActInfo>))]
[JsonSerializable(typeof(ApprovalAnswer))]
[JsonSerializable(typeof(ApprovalRefusal))]
[JsonSerializable(typeof(AlertComment))]
[JsonSerializable(typeof(MuteAsked))]
public sealed partial class RestJson : JsonSerializerContext;
