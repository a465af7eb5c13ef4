using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Api;
using Holdfast.Management.Link;
using Holdfast.Management.People;

namespace Holdfast.Management.Reports;

/// <summary>Keeps report schedules in the cluster store.</summary>
internal sealed partial class ReportStore(Documents documents, TimeProvider time) : IReportStore
{
    public const int SinceFormat = 3;
    public const int MaxSchedules = 20;
    private const string Name = "report-schedules";

    public IReadOnlyList<ScheduledReport> All => documents.Find(Name, ReportStoreJson.Default.Document)?.Reports ?? [];

    /// <exception cref="HoldfastException">Code <c>report.not-found</c>.</exception>
    public ScheduledReport Require(string name) =>
        All.FirstOrDefault(report => report.Name == name)
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "report.not-found",
            $"Report schedule {name} does not exist.",
            "See 'holdfast report list'."
        );

    /// <summary>Creates or changes a schedule. A changed one continues where its last report ended.</summary>
    /// <exception cref="HoldfastException">Codes <c>report.changed</c>, <c>request.invalid</c>.</exception>
    public Task PutAsync(
        string name,
        ReportSchedule schedule,
        string? revision,
        Person by,
        CancellationToken cancellationToken
    )
    {
        return ChangeAsync(Put, by.Did($"set report schedule {name}"), cancellationToken);

        ImmutableList<ScheduledReport> Put(ImmutableList<ScheduledReport> reports)
        {
            var present = reports.Find(report => report.Name == name);
            Revisions.Require(
                revision,
                present?.Schedule,
                schedule,
                ReportJson.Default.ReportSchedule,
                "report.changed",
                $"report schedule {name}"
            );
            if (present is not null)
                return reports.Replace(present, present with { Schedule = schedule });
            return reports.Count < MaxSchedules
                ? reports.Add(new(name, Guid.NewGuid(), schedule, time.GetUtcNow()))
                : throw ListQueries.Invalid("name", $"a cluster can have at most {MaxSchedules} report schedules");
        }
    }

    public Task DeleteAsync(ScheduledReport report, Person by, CancellationToken cancellationToken) =>
        ChangeAsync(
            reports => reports.RemoveAll(other => other.Id == report.Id),
            by.Did($"removed report schedule {report.Name}"),
            cancellationToken
        );

    public Task UpdateAsync(
        Guid id,
        Func<ScheduledReport, ScheduledReport> change,
        CancellationToken cancellationToken
    ) => UpdateAsync(id, change, null, cancellationToken);

    public Task UpdateAsync(
        Guid id,
        Func<ScheduledReport, ScheduledReport> change,
        DocumentAudit? audit,
        CancellationToken cancellationToken
    ) => ChangeAsync(reports => reports.ConvertAll(one => one.Id == id ? change(one) : one), audit, cancellationToken);

    private async Task ChangeAsync(
        Func<ImmutableList<ScheduledReport>, ImmutableList<ScheduledReport>> change,
        DocumentAudit? audit,
        CancellationToken cancellationToken
    ) =>
        await documents.ChangeAsync(
            Name,
            ReportStoreJson.Default.Document,
            document => new(Version: 1, change(document?.Reports ?? [])),
            audit,
            cancellationToken
        );

    private sealed record Document(int Version, ImmutableList<ScheduledReport> Reports);

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(Document))]
    private sealed partial class ReportStoreJson : JsonSerializerContext;
}
