using System.Globalization;
using Holdfast.Bench.Sync;
using Holdfast.Bench.Vault;

switch (args)
{
    case ["tree", var root, var scale]:
        DataSets.MakeTree(root, double.Parse(scale, CultureInfo.InvariantCulture), seed: 1);
        return 0;
    case ["mutate", var root]:
        new Mutation(root).Apply();
        return 0;
    case ["many", var root, var count]:
        ManyFiles.Create(root, Number(count));
        return 0;
    case ["edit", var root, var count, var changes]:
        ManyFiles.Edit(root, Number(count), Number(changes));
        return 0;
    case ["latency", var source, var copy, var changes]:
        Console.WriteLine(Latency.Measure(source, copy, Number(changes)));
        return 0;
    default:
        Console.Error.WriteLine("Use bench/sync/run.");
        return 2;
}

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
