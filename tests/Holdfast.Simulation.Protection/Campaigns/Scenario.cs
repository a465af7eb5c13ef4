using Holdfast.Simulation.Protection.Checks;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Steps;

namespace Holdfast.Simulation.Protection.Campaigns;

/// <summary>A year: random steps, then a quiet period in which everything must heal.</summary>
internal sealed record Scenario(bool StartsOnRelease, IReadOnlyList<Step> Steps)
{
    public const int Days = 365;

    private const int StepCount = 80;
    private const int RecoveryCount = 8;

    // It leaves time for the faults to end, and then for a monthly backup.
    private const int QuietFrom = Days - 45;

    public static Scenario Of(int seed)
    {
        var random = new Random(seed);
        var kinds = StepKind.All.SelectMany(kind => Enumerable.Repeat(kind, kind.Weight)).ToList();
        List<Step> steps = [new(0, PolicySteps.Add, random.Next()), new(0, PolicySteps.Add, random.Next())];
        for (var day = 0; steps.Count < StepCount; )
        {
            // Some steps follow each other with no night between them.
            day = random.OneIn(3) ? day : random.Next(QuietFrom);
            steps.Add(new(day, random.Pick(kinds)!, random.Next()));
        }

        steps.Add(new(random.Next(20, 150), InstallationSteps.Upgrade, 0));
        var startsOnRelease = random.OneIn(3);

        // People rarely choose the right point at once, so recoveries come in series.
        for (var (count, day) = (0, random.Next(QuietFrom)); count < RecoveryCount; count++)
        {
            day = random.OneIn(3) ? random.Next(QuietFrom) : Math.Min(day + random.Next(3), QuietFrom - 1);
            steps.Add(new(day, RecoverySteps.Recover, random.Next()));
        }

        return new(startsOnRelease, [.. steps.OrderBy(step => step.Day)]);
    }

    public Outcome Play(Mistake mistake, int lastDay = Days)
    {
        var site = new Site(mistake);
        site.World.RunsRelease = StartsOnRelease;
        List<string> trace = StartsOnRelease ? ["the cluster runs release 448f6733"] : [];
        var day = 0;
        try
        {
            for (; day < Days; day++)
            {
                if (day > lastDay)
                    return new(site.Counts, null);
                site.PassNight(day);

                // Views take most of the time, and seldom change long after a step.
                if (day % 5 == 0 || Steps.Any(step => step.Day == day - 1))
                    site.Observe(listsVaults: true);
                foreach (var step in Steps.Where(step => step.Day == day))
                {
                    var random = new Random(step.Seed);
                    if (
                        Perform(
                            step.Kind.Plan(site, random),
                            listsVaults: !site.Monitoring.HasRecentListings || random.OneIn(2)
                        )
                    )
                        site.Counts.AddStep(step.Kind.Name);
                }

                if (day is >= QuietFrom and <= QuietFrom + FaultSteps.LongestDays + 1)
                    Settle();
            }

            site.Observe(listsVaults: true).CheckSettled();
            foreach (var vault in site.World.Registered.Values)
                site.RetentionChecks.CheckSettled(vault);
            return new(site.Counts, null);
        }
        catch (Exception error)
        {
            var (invariant, message) = error is ViolationException found
                ? (found.Invariant, found.Message)
                : (Invariant.NoError, error.ToString());
            return new(site.Counts, new(invariant, day, $"{Calendar.Describe(site.World.Now)}: {message}", trace));
        }

        bool Perform(PlannedStep? step, bool listsVaults = true)
        {
            if (step is null)
                return false;
            site.World.Now += TimeSpan.FromMinutes(1);
            trace.Add($"{Calendar.Describe(site.World.Now)}: {step.Text}");
            step.Perform();
            site.Observe(listsVaults);
            return true;
        }

        // Does what only a person can.
        void Settle()
        {
            site.Runner.Kills.Clear();
            Perform(InstallationSteps.Upgrade.Plan(site, new(0)));
            Perform(site.Cluster.Jobs.Any(site.Cluster.IsPaused) ? PolicySteps.Resume(site) : null);
            foreach (var policy in site.Record.Policies.ToList())
                Perform(PolicySteps.Confirm(site, policy));
            foreach (var vault in site.World.Registered.Values)
            {
                Perform(InstallationSteps.Accept(site, vault));
                Perform(InstallationSteps.Repair(site, vault));
                Perform(HistorySteps.AcceptLoss(site, vault));
            }
        }
    }

    /// <summary>Leaves out every step without which the same invariant still fails.</summary>
    public Failure Shrink(Mistake mistake, Failure failure)
    {
        var best = this with { Steps = [.. Steps.Where(step => step.Day <= failure.Day)] };
        for (var size = Math.Max(1, best.Steps.Count / 4); size > 0; size /= 2)
        {
            for (var start = 0; start < best.Steps.Count; )
            {
                var shorter = best with { Steps = [.. best.Steps.Take(start), .. best.Steps.Skip(start + size)] };
                if (shorter.Play(mistake, failure.Day).Failure is { } found && found.Invariant == failure.Invariant)
                    (best, failure) = (shorter, found);
                else
                    start += size;
            }
        }

        return failure;
    }
}
