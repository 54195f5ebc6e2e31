// A notebook declared the records of the frozen journal, so their stored names have no namespace.

internal abstract record Booking(string Seat);

internal sealed record Booked(string Seat, string Name, long Price, TimeSpan Hold, IReadOnlyList<string> Extras)
    : Booking(Seat);

internal sealed record Canceled(string Seat, string? Reason, bool IsRefunded) : Booking(Seat);
