namespace Workbook.Clusters;

/// <summary>
/// Announces that a program has called its client. An observer that wants the result adds to
/// <see cref="OnReturn"/>, which is never called if the client crashes first.
/// </summary>
internal abstract record ObservedCall<TResult>
{
    public Action<TResult>? OnReturn { get; set; }
}
