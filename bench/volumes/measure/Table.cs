namespace Holdfast.Bench.Volumes;

internal static class Table
{
    public static void PrintRow(string name, object holdfast, string peer, double? ratio, string target, bool isMet) =>
        Console.WriteLine($"| {name} | {holdfast} | {peer} | {ratio:0.00} | {target}{(isMet ? "" : ": **missed**")} |");
}
