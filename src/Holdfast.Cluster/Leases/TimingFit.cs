namespace Holdfast.Cluster.Leases;

/// <summary>What was measured of a machine and its store, for the question which timing profile can work there.</summary>
/// <param name="SlowCommit">How long nine of ten commits to the store take at most.</param>
/// <param name="WorstSweep">The worst time from a deadline to everything verified gone; zero when no lease has ended yet.</param>
/// <param name="Jitter">How much later than asked the scheduler woke this process at worst.</param>
public sealed record MeasuredTiming(TimeSpan SlowCommit, TimeSpan WorstSweep, TimeSpan Jitter);

/// <summary>Whether a timing profile fits what was measured: the same rules that it was made by, with the measured values in place of the assumed ones.</summary>
public static class TimingFit
{
    /// <summary>Why a profile cannot work here, one sentence each; none means it can.</summary>
    public static IReadOnlyList<string> Misfits(TimingProfile profile, MeasuredTiming measured)
    {
        List<string> misfits = [];
        if (measured.SlowCommit > profile.CommitTime)
            misfits.Add($"Commit latency is {Milliseconds(measured.SlowCommit)} (90th percentile); profile {profile.Name} allows {Milliseconds(profile.CommitTime)}.");
        if (measured.WorstSweep > profile.KillTime)
            misfits.Add($"Killing all resources after lease expiry took up to {Milliseconds(measured.WorstSweep)}; profile {profile.Name} assumes {Milliseconds(profile.KillTime)}, so another node could start a role before it has stopped here.");
        // A renewal that leaves a jitter late, and whose commit is slow, must still be in time.
        if (measured.Jitter > profile.LeaseDuration / 4)
            misfits.Add($"The agent's scheduling delay reached {Milliseconds(measured.Jitter)}; the safe limit is a quarter of the lease duration of {Milliseconds(profile.LeaseDuration)} (profile {profile.Name}).");
        return misfits;
    }

    /// <summary>The quickest profile that fits; null when none does.</summary>
    public static TimingProfile? Suggest(MeasuredTiming measured) => TimingProfile.All.OrderBy(profile => profile.LeaseDuration).FirstOrDefault(profile => Misfits(profile, measured).Count == 0);

    /// <summary>What a profile trades against what, and for a shorter one what the default would change.</summary>
    public static string Explain(TimingProfile profile)
    {
        var standard = TimingProfile.Standard;
        return profile.LeaseDuration >= standard.LeaseDuration
            ? $"It {TradeOff(profile)}."
            : $"It {TradeOff(profile)}. Profile {standard.Name}, the default for new clusters, {TradeOff(standard)}. "
                + $"Prefer it on virtual or busy machines: holdfast cluster profile {standard.Name}";

        static string TradeOff(TimingProfile of) => FormattableString.Invariant(
            $"detects a failed node after {(of.LeaseDuration + of.Margin).TotalSeconds:0.#} s and tolerates a node pause of {of.ToleratedPause.TotalSeconds:0.#} s");
    }

    private static string Milliseconds(TimeSpan time) => FormattableString.Invariant($"{time.TotalMilliseconds:0} ms");
}
