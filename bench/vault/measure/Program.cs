using System.Globalization;
using Holdfast.Bench.Vault;

if (args is ["child", .. var command]) return Cost.Child(command);
if (args is ["clone-snapshot", var vault, var key, var items, var each]) return await SnapshotCloning.RunAsync(vault, key, int.Parse(items, CultureInfo.InvariantCulture), int.Parse(each, CultureInfo.InvariantCulture));
if (args is not [var root, var folder, var restic, var tree, var runs, var scale, .. var parts])
{
    Console.Error.WriteLine("Use bench/vault/run.");
    return 2;
}

new Comparison(root, folder, restic, tree, int.Parse(runs, CultureInfo.InvariantCulture), double.Parse(scale, CultureInfo.InvariantCulture)).Run(parts);
if (parts.Contains("aged"))
{
    var holdfast = Path.Join(root, "dist/holdfast");
    await AgedMeasurement.RunAsync(holdfast, restic, folder, int.Parse(runs), double.Parse(scale));
}

if (parts.Contains("logs"))
    await LogWeek.RunAsync(Path.Join(root, "dist/holdfast"), folder);
return 0;
