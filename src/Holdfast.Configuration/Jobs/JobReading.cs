using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Configuration.Jobs;

/// <summary>Reads the keys that all jobs have. Each kind reads its own.</summary>
public static class JobReading
{
    private static readonly TimeSpan LeastInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MostInterval = TimeSpan.FromDays(366);
    private static readonly TimeSpan LeastLate = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MostLate = TimeSpan.FromDays(30);
    private static readonly TimeSpan UsualPause = TimeSpan.FromSeconds(10);

    /// <summary>The job of a role; null when it carries none, or none that this build can read.</summary>
    public static (JobSpec Job, ResourceSpec Resource)? Find(RoleSpec role) =>
        role.Resources.FirstOrDefault(resource => resource.Type == JobRoles.ResourceType) is { } resource && Read(role.Name, resource, out _) is { } job ? (job, resource) : null;

    /// <summary>Reads a job.</summary>
    /// <returns>Null when it has complaints.</returns>
    public static JobSpec? Read(RoleName name, ResourceSpec resource, out List<(string Property, string Message)> complaints)
    {
        var wrong = complaints = [];
        var zone = TimeZoneInfo.Utc;
        if (resource.Text("zone") is { } id && !TimeZoneInfo.TryFindSystemTimeZoneById(id, out zone!)) wrong.Add(("zone", $"'{id}' is not a known time zone; use a name such as Europe/Berlin, and check that tzdata is installed."));
        zone ??= TimeZoneInfo.Utc;

        var job = new JobSpec
        {
            Name = name, Kind = resource.Text("run") ?? "", Schedule = Schedule(resource.Text("schedule") ?? "on-demand", zone, wrong),
            Zone = zone, Days = new(Rules(resource, "days", DayRule.Parse, wrong), Rules(resource, "not-on", DayRule.Parse, wrong)), Hours = Hours(resource, zone, wrong),
            Jitter = Span(resource.Text("jitter"), TimeSpan.Zero, "jitter", TimeSpan.FromSeconds(1), TimeSpan.FromDays(1), wrong),
            Retries = Retries(resource, wrong), Caps = Caps(resource, wrong),
            RemoveAfter = resource.Text("remove-after") is { } after ? Span(after, TimeSpan.Zero, "remove-after", TimeSpan.FromSeconds(1), MostInterval, wrong) : null,
        };
        if (job is { RemoveAfter: not null, Schedule: not JobSchedule.OnDemand }) wrong.Add(("remove-after", "applies only to on-demand jobs; this job has a schedule."));
        job = Missed(job, resource, wrong);
        if (resource.Text("bandwidth") is { } rate && BytesOf(rate) is null) wrong.Add(("bandwidth", $"'{rate}' is not a valid size; use a value such as 10MiB, at least 1KiB."));
        return wrong.Count == 0 ? job : null;
    }

    /// <summary>Reads <c>10MiB</c>; null when it is no such size, or less than 1 KiB.</summary>
    public static long? BytesOf(string text) => ByteSize.TryParseRate(text, out var bytes) && bytes >= 1024 ? bytes : null;

    private static JobSchedule Schedule(string text, TimeZoneInfo zone, List<(string, string)> wrong)
    {
        switch (text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            case ["on-demand"]: return new JobSchedule.OnDemand();
            case ["continuous"]: return new JobSchedule.Continuous(UsualPause);
            case ["continuous", .. var pause]: return new JobSchedule.Continuous(Span(string.Join(' ', pause), UsualPause, "schedule", TimeSpan.FromSeconds(1), TimeSpan.FromDays(1), wrong));
            case ["every", .. var interval, "from", "end"]: return new JobSchedule.Every(Span(string.Join(' ', interval), LeastInterval, "schedule", LeastInterval, MostInterval, wrong), FromEnd: true);
            case ["every", .. { Length: > 0 } interval]: return new JobSchedule.Every(Span(string.Join(' ', interval), LeastInterval, "schedule", LeastInterval, MostInterval, wrong));
        }

        try
        {
            return new JobSchedule.Cron(CronExpression.Parse(text), zone);
        }
        catch (FormatException exception)
        {
            wrong.Add(("schedule", WordedSchedule.FindProblem(text)
                ?? $"{exception.Message}. A schedule is a cron expression, 'daily at 03:30', "
                + "'every 6h', 'every 6h from end', 'continuous' or on-demand."));
            return new JobSchedule.OnDemand();
        }
    }

    private static RetryPolicy Retries(ResourceSpec resource, List<(string, string)> wrong)
    {
        var (map, usual) = (resource.Map("retries"), RetryPolicy.Usual);
        foreach (var key in map.Keys.Except(["transient", "permanent", "back-off"])) wrong.Add(($"retries.{key}", NearestName.Sentence("retries key", key, ["transient", "permanent", "back-off"])));
        return new RetryPolicy(
            Count("transient", usual.Transient), Count("permanent", usual.Permanent),
            Span(map.GetValueOrDefault("back-off"), usual.BackOff, "retries.back-off", TimeSpan.FromSeconds(1), RetryPolicy.LongestBackOff, wrong));

        int Count(string key, int otherwise)
        {
            if (map.GetValueOrDefault(key) is not { } text) return otherwise;
            if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= 100) return number;
            wrong.Add(($"retries.{key}", $"is '{text}'; it must be a number from 0 to 100."));
            return otherwise;
        }
    }

    private static JobSpec Missed(JobSpec job, ResourceSpec resource, List<(string, string)> wrong)
    {
        var late = Span(resource.Text("late"), job.Late, "late", LeastLate, MostLate, wrong);
        if (resource.Text("missed")?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not ["run-within", var within])
            return job with { Missed = Choice(resource, "missed", wrong, ("run-once", MissedPolicy.RunOnce), ("skip", MissedPolicy.Skip), ("run-within AGE", MissedPolicy.Skip)), Late = late };
        if (resource.Text("late") is not null) wrong.Add(("late", "cannot be combined with missed: run-within; remove one of them."));
        return job with { Missed = MissedPolicy.Skip, Late = Span(within, late, "missed", LeastLate, MostLate, wrong) };
    }

    private static WorkHours? Hours(ResourceSpec resource, TimeZoneInfo zone, List<(string, string)> wrong)
    {
        var hours = new WorkHours(Rules(resource, "window", TimeWindow.Parse, wrong), Rules(resource, "blackout", TimeWindow.Parse, wrong), zone);
        return hours.Windows.IsEmpty && hours.Blackouts.IsEmpty ? null : hours;
    }

    private static ImmutableSortedDictionary<string, int> Caps(ResourceSpec resource, List<(string, string)> wrong)
    {
        var caps = ImmutableSortedDictionary.CreateBuilder<string, int>(StringComparer.Ordinal);
        foreach (var (group, text) in resource.Map("caps"))
        {
            if (!EntityName.IsValid(group)) wrong.Add(($"caps.{group}", DeclarationErrors.InvalidName("group", group)));
            else if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var most) && most is >= 1 and <= 100) caps[group] = most;
            else wrong.Add(($"caps.{group}", $"is '{text}'; it must be a number from 1 to 100 (the maximum number of concurrent runs)."));
        }

        return caps.ToImmutable();
    }

    private static ImmutableArray<T> Rules<T>(ResourceSpec resource, string property, Func<string, T> parse, List<(string, string)> wrong)
    {
        var items = ImmutableArray.CreateBuilder<T>();
        foreach (var text in resource.Phrases(property))
        {
            try
            {
                items.Add(parse(text));
            }
            catch (FormatException exception)
            {
                wrong.Add((property, $"{exception.Message}."));
            }
        }

        return items.DrainToImmutable();
    }

    private static TimeSpan Span(string? text, TimeSpan otherwise, string property, TimeSpan least, TimeSpan most, List<(string, string)> wrong)
    {
        if (text is null) return otherwise;
        if (!Durations.TryParse(text, out var span)) wrong.Add((property, Durations.Complaint(text)));
        else if (span < least || span > most) wrong.Add((property, $"is {text}; it must be from {Durations.Format(least)} to {Durations.Format(most)}."));
        else return span;
        return otherwise;
    }

    private static T Choice<T>(ResourceSpec resource, string property, List<(string, string)> wrong, params (string Word, T Value)[] choices)
    {
        if (resource.Text(property) is not { } text) return choices[0].Value;
        foreach (var (word, value) in choices)
        {
            if (word == text) return value;
        }

        wrong.Add((property, $"is '{text}'; it must be {string.Join(" or ", choices.Select(choice => choice.Word))}."));
        return choices[0].Value;
    }
}
