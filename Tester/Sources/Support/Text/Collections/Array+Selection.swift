extension Array where Element: Comparable {
  /// The element that would be at an index after sorting. It reorders the elements from `start` on, so that none before
  /// the index is greater, and none after it is smaller.
  ///
  /// - Complexity: O(n) on average (Hoare's selection), and O(n log n) at worst.
  @inlinable
  package mutating func select(at index: Int, from start: Int = 0) -> Element {
    withUnsafeMutableBufferPointer { elements in
      var (low, high) = (start, elements.count - 1)
      // Unlucky pivots are not tried for long.
      for _ in 0..<64 where high - low > 16 {
        let pivot = elements[(low + high) / 2]
        var (left, right) = (low, high)
        while left <= right {
          while elements[left] < pivot { left += 1 }
          while pivot < elements[right] { right -= 1 }
          guard left <= right else { break }
          elements.swapAt(left, right)
          left += 1
          right -= 1
        }
        if index <= right {
          high = right
        } else if index >= left {
          low = left
        } else {
          return elements[index]
        }
      }
      elements[low...high].sort()
      return elements[index]
    }
  }
}
