using Holdfast.Contracts.Policies;
using Holdfast.Management.Compliance;
using Holdfast.Management.Policies;
using Holdfast.Management.Repository;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>Handles <see cref="PolicyApi.GetCalendar"/>.</summary>
internal sealed class BackupCalendarOperations(PolicyDesk policies, RepositoryDatabase repository, TimeProvider time)
{
    public IEnumerable<Operation> All() =>
        [PolicyApi.GetCalendar.HandledBy((http, _) => ReadAsync(Text(http, "zone") ?? "UTC", http.RequestAborted))];

    internal static DateTimeOffset[] DaysUntil(DateTimeOffset now, TimeZoneInfo zone)
    {
        var (today, count) = (TimeZoneInfo.ConvertTime(now, zone).Date, ComplianceReport.Looked.Days);
        return
        [
            .. from offset in Enumerable.Range(1 - count, count)
            let day = today.AddDays(offset)
            select new DateTimeOffset(day, zone.GetUtcOffset(day)),
        ];
    }

    private async Task<BackupCalendar> ReadAsync(string zoneName, CancellationToken cancellationToken)
    {
        if (!TimeZoneInfo.TryFindSystemTimeZoneById(zoneName, out var zone))
            throw Invalid("zone", $"'{zoneName}' is not a known time zone");
        var days = DaysUntil(time.GetUtcNow(), zone);
        var items = (
            from policy in policies.All
            let compiled = policies.Compile(policy)
            let jobs = compiled.Jobs.Where(job => job.Purpose == "backup").ToLookup(job => job.Thing, job => job.Name)
            from item in compiled.Things
            select (Policy: policy.Name, item.Key, Jobs: jobs[item.JobKey])
        ).ToList();
        var counts = await repository.Operations.CountByDayAsync(
            items.SelectMany(item => item.Jobs),
            days,
            cancellationToken
        );
        return new(
            days,
            [
                .. from item in items
                select new BackupCalendarItem(item.Policy, item.Key, [.. days.Select((_, day) => Sum(item.Jobs, day))]),
            ]
        );

        BackupDay Sum(IEnumerable<string> jobs, int day)
        {
            var all = jobs.Select(job => counts.GetValueOrDefault((job, day))).OfType<BackupDay>().ToList();
            return new(all.Sum(one => one.Completed), all.Sum(one => one.Incomplete), all.Sum(one => one.Failed));
        }
    }
}
