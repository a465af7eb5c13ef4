using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary><c>holdfast database status</c></summary>
internal static class DatabaseStatusCommand
{
    public static Verb Create()
    {
        var name = new Argument<string?>("NAME")
        {
            Description = "Only this replicated database.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return new Verb(
            "status",
            "Show the members, lag and promotions of replicated databases.",
            "holdfast database status",
            "holdfast database status orders --json"
        )
        {
            name,
        }.Does(
            (run, cancellationToken) =>
                run.Get(name) is { } one
                    ? run.ShowAsync(
                        ReplicatedDatabaseApi.Get.At(one),
                        database => DatabaseStatusText.Write(database, run.Report),
                        cancellationToken
                    )
                    : run.ShowAsync(ReplicatedDatabaseApi.List, list => WriteAll(list, run.Report), cancellationToken)
        );
    }

    private static void WriteAll(ReplicatedDatabaseList list, Report report)
    {
        if (list.Databases.Count == 0)
            report.Line("No replicated databases. Create one: holdfast database create NAME --nodes a,b,c");
        foreach (var (index, database) in list.Databases.Index())
        {
            if (index > 0)
                report.Line();
            DatabaseStatusText.Write(database with { Promotions = [] }, report);
        }
    }
}
