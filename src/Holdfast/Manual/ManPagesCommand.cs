using System.CommandLine;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Manual;

/// <summary><c>holdfast man-pages</c>, which the build runs.</summary>
internal static class ManPagesCommand
{
    public static Verb Create()
    {
        var directory = new Argument<string>("DIR") { Description = "The directory. Existing pages are replaced." };
        return new Verb("man-pages", "Write a man page for every command.", "holdfast man-pages share/man/man1")
        {
            directory,
        }.Does(
            async (run, cancellationToken) =>
            {
                var target = Directory.CreateDirectory(run.Get(directory)).FullName;
                var pages = ManPage.All(run.Parsed.RootCommandResult.Command);
                foreach (var (name, text) in pages)
                    await File.WriteAllTextAsync(Path.Combine(target, name), text, cancellationToken);
                run.Report.Line($"Wrote {pages.Count} man pages to {target}.");
            }
        );
    }
}
