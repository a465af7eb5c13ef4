using System.Globalization;

namespace Holdfast.Bench.Database;

/// <summary>Repeated measurements, shown as their median and range.</summary>
internal sealed record Samples(IReadOnlyList<double> Values, string Format, string Unit)
{
    public double Median
    {
        get
        {
            double[] sorted = [.. Values.Order()];
            return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
        }
    }

    public override string ToString() => $"{Show(Median)} {Unit} ({Show(Values.Min())} to {Show(Values.Max())})";

    private string Show(double value) => value.ToString(Format, CultureInfo.InvariantCulture);
}
