using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Workers.Recoveries.InstantRestores;

namespace Holdfast.Cli.InstantRestores;

/// <summary>The options that <c>restore</c> and <c>database restore</c> share for an instant restore.</summary>
internal sealed class InstantRestoreOptions
{
    public Option<bool> Instant { get; } =
        new("--instant")
        {
            Description = "Make a new or empty target usable at once, and fetch data in the background.",
        };

    public Option<bool> Foreground { get; } =
        new("--foreground") { Description = "With --instant: keep running until stopped, instead of detaching." };

    public Option<string?> Name { get; } =
        Arguments.Text("--name", "With --instant: the name in 'holdfast recovery list'.", "NAME");

    public Option<string?> HydrationRate { get; } =
        Arguments.Text(
            "--hydration-rate",
            "With --instant: limit background hydration per second, such as 50M. 0 fetches only what is used.",
            "SIZE"
        );

    public Verb AddTo(Verb verb)
    {
        foreach (var option in (Option[])[Instant, Foreground, Name, HydrationRate])
            verb.Add(option);
        return verb;
    }

    /// <summary>Tells whether <c>--instant</c> was given, and refuses its options without it.</summary>
    public bool IsChosen(Invocation run)
    {
        if (!run.Get(Instant) && Array.Find<Option>([Foreground, Name, HydrationRate], run.Has) is { } option)
            throw new UsageException("invalid", $"{option.Name} needs --instant.", "Add --instant, or remove it.");
        return run.Get(Instant);
    }

    public InstantRestoreRequest Apply(Invocation run, InstantRestoreRequest request) =>
        request with
        {
            Foreground = run.Get(Foreground),
            Name = run.Get(Name),
            HydrationRate = run.Get(HydrationRate) switch
            {
                null => null,
                "0" => 0,
                var text when ByteSize.TryParseRate(text, out var rate) && rate is 0 or >= 1024 => rate,
                var text => throw new UsageException(
                    "invalid",
                    $"--hydration-rate: '{text}' is not 0 or a size of at least 1KiB.",
                    "Use a size such as 50M."
                ),
            },
        };
}
